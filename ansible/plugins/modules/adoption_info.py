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
        elif found["directory"]:
            refuse_unrelated_directory(host, state_dir, user)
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


def refuse_unrelated_directory(host: str, state_dir: str, user: str) -> None:
    """The playbook gives the directory to billet with mode 0700, which would lock other programs out."""
    owned = account_exists(user) and os.stat(state_dir).st_uid == pwd.getpwnam(user).pw_uid
    if owned or exists(os.path.join(state_dir, "billet.db")):
        return
    # A new volume can hold stray files, but a path such as /var/lib holds other programs' directories.
    unrelated = sorted(
        entry.name
        for entry in os.scandir(state_dir)
        if entry.is_dir(follow_symlinks=False)
        and entry.name not in ("lost+found", "ca")
        and not entry.name.startswith(("ca.", "."))
    )
    if unrelated:
        # Ansible rejects a result that is not valid UTF-8.
        name = os.fsencode(unrelated[0]).decode(errors="replace")
        raise Refusal(
            f"{state_dir} on {host} does not belong to {user}, and holds the unrelated directory {name}. "
            "Check that authority_dir or billet_config names billet's state directory. If the path is right, "
            f"install billet, give {state_dir} alone to {user}, without chown -R, and run this playbook again."
        )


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
