#!/usr/bin/python

DOCUMENTATION = """
module: node_info
short_description: Read a host's configuration, its node certificate and the certificates that it trusts
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

from typing import Callable

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.certificates import read_certificates
from ..module_utils.errors import Result, run_module


def read(module: AnsibleModule) -> Result:
    return {
        "configs": {path: attempt(read_text, path) for path in module.params["configs"]},
        "certificates": {path: attempt(read_pem, path) for path in module.params["certificates"]},
    }


def attempt(read_file: Callable[[str], str], path: str) -> Result:
    try:
        return {"text": read_file(path)}
    except OSError as error:
        return {"error": f"{path}: {error.strerror}", "absent": isinstance(error, FileNotFoundError)}


def read_text(path: str) -> str:
    with open(path, encoding="utf-8", errors="replace") as file:
        return file.read()


def read_pem(path: str) -> str:
    return "\n".join(read_certificates(path))


if __name__ == "__main__":
    PATHS = {"type": "list", "elements": "str", "required": True}
    run_module(AnsibleModule({"configs": PATHS, "certificates": PATHS}, supports_check_mode=True), read)
