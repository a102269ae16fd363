#!/usr/bin/python

DOCUMENTATION = """
module: adoption_info
short_description: Check that a host can adopt the authority, and report what the host lacks
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import os
import platform
import pwd

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT
from ..module_utils.manual import GUIDES
from ..module_utils.state_directory import require_owner

GO_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


def inspect(module: AnsibleModule) -> Result:
    target, user = module.params["target"], module.params["user"]
    host, state_dir = target["host"], target["state_dir"]
    found = {
        "directory": exists(state_dir),
        "identity": exists(os.path.join(state_dir, "deployment-id")),
        "binary": exists(target["binary"]),
        "account": account_exists(user),
    }
    try:
        if module.params["ledger_volume"]:
            require_mount(module, host, state_dir)
        # Where the directory exists, the host commands read the status themselves.
        host_root = os.environ.get("BILLET_PROVIDER_HOST_ROOT") or "/var/lib/billet"
        if not found["directory"] and exists(os.path.join(host_root, "authority-status")):
            raise Refusal(
                f'"billet server retire" has moved {state_dir} away. Remove {host} from the controllers in the '
                "inventory."
            )
        # A new volume belongs to root, and the playbook gives an empty directory to billet.
        if found["identity"]:
            require_owner(state_dir, user)
    except Refusal as refusal:
        raise Refusal(f"Nothing was changed. {refusal}") from refusal
    return {"found": found, "architecture": GO_ARCHITECTURES.get(platform.machine(), platform.machine())}


def exists(path: str) -> bool:
    """os.path.exists would take a path that cannot be read for a missing path."""
    try:
        os.stat(path)
    except FileNotFoundError:
        return False
    return True


def account_exists(user: str) -> bool:
    try:
        pwd.getpwnam(user)
    except KeyError:
        return False
    return True


def require_mount(module: AnsibleModule, host: str, state_dir: str) -> None:
    # os.path.ismount misses a bind mount.
    status, _, stderr = module.run_command(["findmnt", "--mountpoint", state_dir], expand_user_and_vars=False)
    if status not in (0, 1):
        raise Refusal(f"findmnt failed on {host}: {stderr.strip()}")
    if status == 1:
        raise Refusal(
            f"The ledger volume {module.params['ledger_volume']} is not mounted on {state_dir}, and billet's role "
            f"refuses to mount it over files. To mount the volume without starting billet, converge {host} with "
            "billet_server_prepare_only. Then run this playbook again. Before the next converge, billet must run "
            "once to bind a new ledger. The guide has both commands: "
            f"{GUIDES}controllers.md#with-a-ledger-volume"
        )


if __name__ == "__main__":
    ARGUMENTS = {"target": TARGET_ARGUMENT, "user": {"required": True}, "ledger_volume": {"required": True}}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), inspect)
