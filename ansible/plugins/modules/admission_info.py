#!/usr/bin/python

DOCUMENTATION = """
module: admission_info
short_description: List the nodes that a controller has admitted
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import subprocess
from typing import Dict, List

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.service_account import as_billet

# The ledger may be a database server that does not answer.
TIMEOUT_SECONDS = 60


def read(module: AnsibleModule) -> Result:
    words = [*as_billet(module), module.params["binary"], "nodes", "pending", "--all"]
    try:
        # run_command has no timeout.
        run = subprocess.run(  # noqa: UP022 (Python 3.6 has no capture_output)
            [*words, "--config", module.params["config"]],
            cwd="/",
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired as error:
        raise Refusal(f"billet did not answer within {TIMEOUT_SECONDS} seconds") from error
    if run.returncode != 0:
        raise Refusal(run.stderr.decode(errors="replace").strip() or f"billet exited with status {run.returncode}")
    return parse_list(run.stdout.decode(errors="replace"))


def parse_list(output: str) -> Dict[str, List[str]]:
    """billet prints a table, which ends at a blank line, or one sentence if it has no rows."""
    if output.startswith("No nodes"):
        return {"admitted": [], "unapproved": []}
    header, *rows = (line.split() for line in output.partition("\n\n")[0].strip().split("\n"))
    if header[:3] != ["NODE", "FINGERPRINT", "STATE"]:
        raise Refusal("billet printed an unknown table")
    admitted = [row[0] for row in rows if "approved" in row[1:3]]
    return {"admitted": admitted, "unapproved": [row[0] for row in rows if row[0] not in admitted]}


if __name__ == "__main__":
    ARGUMENTS = {name: {"required": True} for name in ("binary", "config", "user", "group")}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), read)
