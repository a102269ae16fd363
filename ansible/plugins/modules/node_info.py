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
from ..module_utils.node_sources import NODE_UNIT, Source, node_unit, running_nodes
from ..module_utils.process_view import locate


def read(module: AnsibleModule) -> Result:
    named, packaged = module.params["named"], module.params["packaged"]
    files = [read_config(Source(path)) for path in ([named] if named == packaged else [named, packaged])]
    unit, enabled = node_unit(module), []
    if unit:
        in_unit = read_config(unit.source)
        # The package's own unit is on every host. A changed unit shows a node, whose file must then be found.
        if in_unit.get("absent") and unit.source.config != packaged:
            in_unit = {"path": NODE_UNIT, "root": "", "error": "its command names no file that exists"}
        files = [in_unit, *(file for file in files if file != in_unit)]
        enabled = [in_unit] if unit.enabled else []
    running = [read_config(source) for source in running_nodes(module, module.params["binary"])]
    return {"running": running, "enabled": enabled, "files": files}


def read_config(source: Source) -> Result:
    path = locate(source.root, source.config)
    found = {"path": path, "root": source.root}
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return {**found, "text": file.read()}
    except OSError as error:
        return {**found, "error": error.strerror, "absent": isinstance(error, FileNotFoundError)}


if __name__ == "__main__":
    ARGUMENTS = {name: {"required": True} for name in ("named", "packaged", "binary")}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), read)
