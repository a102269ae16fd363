#!/usr/bin/python

DOCUMENTATION = """
module: host_command
short_description: Run a host command of terraform-provider-billet
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT, run_host_command


def run(module: AnsibleModule) -> Result:
    command = module.params["command"]
    if module.check_mode and command != "status":
        return {"skipped": True}
    flags = [f"--{name}={value}" for name, value in module.params["flags"].items()]
    report = run_host_command(module, command, flags)
    advice = report.get("warnings", []) + ([report["message"]] if "message" in report else [])
    return {"changed": report["changed"], "report": report, "advice": advice}


if __name__ == "__main__":
    ARGUMENTS = {
        "target": TARGET_ARGUMENT,
        "command": {"choices": ["adopt", "publish", "status"], "required": True},
        "flags": {"type": "dict", "default": {}},
    }
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), run)
