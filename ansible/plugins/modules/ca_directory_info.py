#!/usr/bin/python

DOCUMENTATION = """
module: ca_directory_info
short_description: Report whether billet's configuration names a different authority's directory
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import errno
import os
import stat

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Result, run_module

# A container's path may lead nowhere on the host. billet runs with no more rights than this module, and so
# cannot change a directory on the host that this module may not enter.
LEADS_NOWHERE = (errno.ENOENT, errno.ENOTDIR, errno.ELOOP, errno.EACCES)


def compare(module: AnsibleModule) -> Result:
    try:
        configured = os.stat(os.path.join(module.params["configured"], "ca"))
    except OSError as error:
        if error.errno not in LEADS_NOWHERE:
            raise
        return {"differs": False}
    inspected = os.stat(os.path.join(module.params["inspected"], "ca"))
    return {"differs": stat.S_ISDIR(configured.st_mode) and not os.path.samestat(configured, inspected)}


if __name__ == "__main__":
    ARGUMENTS = {"configured": {"required": True}, "inspected": {"required": True}}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), compare)
