#!/usr/bin/python

DOCUMENTATION = """
module: restart
short_description: Restart billet, and require that it stays up
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import shlex

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.unit import UNIT_ARGUMENT, Unit


def restart(module: AnsibleModule) -> Result:
    unit = Unit(module, module.params["host"])
    command = module.params["command"] or ["systemctl", "try-restart", unit.name]
    if not isinstance(command, str):
        command = " ".join(shlex.quote(str(word)) for word in command)
    try:
        before = unit.read_healthy()
        status, stdout, stderr = module.run_command(["/bin/sh", "-c", command], expand_user_and_vars=False)
        if status != 0:
            output = (stderr or stdout).strip() or "no output"
            raise unit.explain_failed_restart(before, f"the command exited with status {status} ({output})")
        after = unit.require_restarted(before)
    except Refusal as refusal:
        raise Refusal(f"{refusal} {module.params['failure_advice']}") from refusal
    return {"changed": True, "unit_state": after.state}


if __name__ == "__main__":
    ARGUMENTS = {
        "host": {"required": True},
        "unit": UNIT_ARGUMENT,
        "command": {"type": "raw"},
        "failure_advice": {"required": True},
    }
    run_module(AnsibleModule(ARGUMENTS), restart)
