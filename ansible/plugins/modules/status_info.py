#!/usr/bin/python

DOCUMENTATION = """
module: status_info
short_description: Return what the status command prints, whatever its exit status
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import os
from contextlib import suppress

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT, execute, name_variables
from ..module_utils.unit import RUNNING, UNIT_ARGUMENT, Unit


def read(module: AnsibleModule) -> Result:
    status, stdout, stderr = execute(module, "status", [])
    output = name_variables((stdout + stderr).strip())
    return {"exit_status": status, "output": output, "may_list_nodes": may_list_nodes(module)}


def may_list_nodes(module: AnsibleModule) -> bool:
    """billet creates a missing ledger to list the nodes, also beside a server that has lost its directory."""
    target = module.params["target"]
    if os.path.exists(os.path.join(target["state_dir"], "deployment-id")):
        # If the unit cannot be read, the report warns that billet's list of nodes was not read.
        with suppress(Refusal):
            return Unit(module, target["host"]).read().state == RUNNING
    return False


if __name__ == "__main__":
    run_module(AnsibleModule({"target": TARGET_ARGUMENT, "unit": UNIT_ARGUMENT}, supports_check_mode=True), read)
