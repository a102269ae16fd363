#!/usr/bin/python

DOCUMENTATION = """
module: status_info
short_description: Return what the status command prints, whatever its exit status, and the host's authorities
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import json
import os
from contextlib import suppress

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.certificates import read_certificates
from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT, execute, name_variables
from ..module_utils.unit import RUNNING, UNIT_ARGUMENT, Unit

# The certificates of a whole host, by the stage that the status command reports.
CERTIFICATES = {"steady": ["ca/ca.crt"], "rotating": ["ca/ca.crt", "ca/ca-previous.crt"]}
NOT_WHOLE = {
    "absent": "the controller holds no authority",
    "unreadable": "the controller's files are damaged, unreadable or not of this deployment",
}
# The status command reports no stage if AWS has no credentials or does not answer. With a file that
# does not exist as its store, the command judges the host alone.
EMPTY_STORE = "file=/nonexistent/authority.json"


def read(module: AnsibleModule) -> Result:
    status, stdout, stderr = execute(module, "status", [])
    output = name_variables((stdout + stderr).strip())
    return {
        "exit_status": status,
        "output": output,
        "may_list_nodes": may_list_nodes(module),
        **read_authorities(module),
    }


def read_authorities(module: AnsibleModule) -> Result:
    """Returns the certificates of a whole host as authorities, or else the reason as unchecked."""
    _, stdout, _ = execute(module, "status", ["--json"], store=EMPTY_STORE)
    try:
        stage = json.loads(stdout)["local"]["stage"]
    except (KeyError, ValueError):
        stage = ""
    if stage not in CERTIFICATES:
        return {"unchecked": NOT_WHOLE.get(stage, "the status command did not read the controller's files")}
    state_dir = module.params["target"]["state_dir"]
    try:
        return {"authorities": [read_certificates(os.path.join(state_dir, name))[0] for name in CERTIFICATES[stage]]}
    except (IndexError, OSError):
        return {"unchecked": "the controller's certificates could not be read"}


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
