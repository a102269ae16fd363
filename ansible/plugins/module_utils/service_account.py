"""Runs billet as its own account."""

import os
import pwd
from typing import List

from ansible.module_utils.basic import AnsibleModule


def as_billet(module: AnsibleModule) -> List[str]:
    """Returns the words before a billet command. billet cannot open keys or a ledger that root wrote.

    become_user is not enough: Ansible ignores it when the inventory sets ansible_become to false,
    and needs setfacl to use it.
    """
    user = module.params["user"]
    if pwd.getpwnam(user).pw_uid == os.geteuid():
        return []
    return [module.get_bin_path("runuser", required=True), "-u", user, "-g", module.params["group"], "--"]
