#!/usr/bin/python

DOCUMENTATION = """
module: status_info
short_description: Return what the status command prints, whatever its exit status
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

from contextlib import suppress

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT, execute, name_variables
from ..module_utils.unit import RUNNING, UNIT_ARGUMENT, Unit


def read(module: AnsibleModule) -> Result:
    status, stdout, stderr = execute(module, "status", [])
    running = False
    # The report then says that billet's list of nodes was not read.
    with suppress(Refusal):
        running = Unit(module, module.params["target"]["host"]).read().state == RUNNING
    return {"exit_status": status, "output": name_variables((stdout + stderr).strip()), "running": running}


if __name__ == "__main__":
    run_module(AnsibleModule({"target": TARGET_ARGUMENT, "unit": UNIT_ARGUMENT}, supports_check_mode=True), read)
