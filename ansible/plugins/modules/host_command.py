#!/usr/bin/python

DOCUMENTATION = """
module: host_command
short_description: Run a host command of terraform-provider-billet
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT, CommandFailed, run_host_command


def run(module: AnsibleModule) -> Result:
    command = module.params["command"]
    if module.check_mode and command != "status":
        return {"skipped": True}
    flags = [f"--{name}={value}" for name, value in module.params["flags"].items()]
    try:
        report = run_host_command(module, command, flags)
    except CommandFailed as failure:
        remedy = module.params["mismatch_remedy"]
        published = failure.report.get("published", {}).get("fingerprint")
        if remedy and published not in (None, module.params["flags"]["fingerprint"]):
            raise Refusal(f"The store holds {published}. {remedy}") from failure
        raise
    advice = report.get("warnings", []) + ([report["message"]] if "message" in report else [])
    return {"changed": report["changed"], "report": report, "advice": advice}


if __name__ == "__main__":
    ARGUMENTS = {
        "target": TARGET_ARGUMENT,
        "command": {"choices": ["adopt", "publish", "status"], "required": True},
        "flags": {"type": "dict", "default": {}},
        # Replaces the command's refusal of --fingerprint, a flag that the playbook's user has not typed.
        "mismatch_remedy": {"type": "str"},
    }
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), run)
