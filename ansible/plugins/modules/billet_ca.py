#!/usr/bin/python

DOCUMENTATION = """
module: billet_ca
short_description: Run billet ca rotate or retire, and require its effect
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import fcntl
import os

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT, run_host_command
from ..module_utils.service_account import as_billet

# Without --force, "billet ca retire" changes nothing and exits with status 0.
WORDS = {"rotate": ["rotate"], "retire": ["retire", "--force"]}
STAGE_AFTER = {"rotate": "rotating", "retire": "steady"}


def run(module: AnsibleModule) -> Result:
    command, target = module.params["command"], module.params["target"]
    host, state_dir = target["host"], target["state_dir"]
    # billet's own refusal of a second rotation advises "billet ca retire", which checks no node.
    concurrent = Refusal(
        f"The authority on {host} has changed since it was checked, or is changing. Another run may be active. "
        "Wait for that run to end, and run this playbook again."
    )
    # billet v0.3.24 takes no lock. This lock is on the directory, because later versions lock files in it.
    # The lock ends with this process.
    try:
        fcntl.flock(os.open(state_dir, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError as error:
        raise concurrent from error
    if run_host_command(module, "status")["local"] != module.params["checked"]:
        raise concurrent

    words = [*as_billet(module), module.params["binary"], "ca", *WORDS[command], "--config", module.params["config"]]
    status, stdout, stderr = module.run_command(words, cwd="/", expand_user_and_vars=False)
    if status != 0:
        raise Refusal(f'"billet ca {command}" failed on {host}: {(stderr or stdout).strip()}')
    local = run_host_command(module, "status")["local"]
    if local["stage"] != STAGE_AFTER[command]:
        raise Refusal(
            f'"billet ca {command}" succeeded on {host}, but {state_dir} is unchanged, so billet may have changed a '
            "different directory. Check that authority_billet_config names the same directory as billet_config. "
            "This playbook has published and restarted nothing."
        )
    return {"changed": True, "fingerprint": local["fingerprint"]}


if __name__ == "__main__":
    ARGUMENTS = {
        "target": TARGET_ARGUMENT,
        "command": {"choices": list(WORDS), "required": True},
        "checked": {"type": "dict", "required": True},
        **{name: {"required": True} for name in ("binary", "config", "user", "group")},
    }
    run_module(AnsibleModule(ARGUMENTS), run)
