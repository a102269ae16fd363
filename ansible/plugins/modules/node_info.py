#!/usr/bin/python

DOCUMENTATION = """
module: node_info
short_description: Read the configuration of each running node, and the files that a stopped node may use
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Result, run_module
from ..module_utils.node_sources import Source, running_nodes, unit_config


def read(module: AnsibleModule) -> Result:
    named, packaged = module.params["named"], module.params["packaged"]
    # The package's own unit names the packaged file on every host, so only a changed unit says more.
    in_unit = unit_config(module)
    paths = [named, packaged] if in_unit in ("", packaged) else [in_unit, named, packaged]
    return {
        "running": [read_config(source) for source in running_nodes(module, module.params["binary"])],
        "files": [read_config(Source(path)) for path in sorted(set(paths), key=paths.index)],
    }


def read_config(source: Source) -> Result:
    path = source.root + source.config
    found = {"path": path, "root": source.root}
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return {**found, "text": file.read()}
    except OSError as error:
        return {**found, "error": error.strerror, "absent": isinstance(error, FileNotFoundError)}


if __name__ == "__main__":
    ARGUMENTS = {name: {"required": True} for name in ("named", "packaged", "binary")}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), read)
