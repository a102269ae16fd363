#!/usr/bin/python

DOCUMENTATION = """
module: controller_info
short_description: Read a controller's authority, configuration and unit
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import os
from typing import Optional

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.certificates import read_certificates
from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import TARGET_ARGUMENT, attempts, run_host_command
from ..module_utils.state_directory import identify, require_owner
from ..module_utils.unit import UNIT_ARGUMENT, Unit


def inspect(module: AnsibleModule) -> Result:
    target = module.params["target"]
    host, state_dir = target["host"], target["state_dir"]
    status = read_status(module)
    if "fingerprint" not in status["published"]:
        raise Refusal(status["message"])
    if "fingerprint" not in status["local"]:
        raise Refusal(
            f"{host} holds no authority in {state_dir}. Check that {host} is a controller of this deployment, and "
            "that authority_dir or billet_config names its state directory. If both are right, run "
            "billetdev.authority.adopt first."
        )
    require_owner(state_dir, module.params["user"])

    certificates = {status["local"]["fingerprint"]: read_certificates(os.path.join(state_dir, "ca/ca.crt"))[0]}
    if "previous_fingerprint" in status["local"]:
        previous = read_certificates(os.path.join(state_dir, "ca/ca-previous.crt"))[0]
        certificates[status["local"]["previous_fingerprint"]] = previous
    return {
        "identity": identify(state_dir),
        "local": status["local"],
        "published": status["published"],
        "certificates": certificates,
        "loaded_overlap": read_overlap(module.params["overlap_file"]),
        "unit_state": Unit(module, host).read_healthy().state,
        "config_text": read_config(host, module.params["config"]),
    }


def read_status(module: AnsibleModule) -> Result:
    for _ in attempts():
        status = run_host_command(module, "status")
        if not may_be_stale(status, read_overlap(module.params["overlap_file"])):
            break
    return status


def may_be_stale(status: Result, overlap: Optional[str]) -> bool:
    """Returns whether the store shows a version that a finished publish has replaced.

    overlap is the content of the file authority-overlap. rotate writes that file only after publishing
    the rotation, and retire removes the file only after publishing the retirement.
    """
    local, published = status["local"], status["published"]
    if local.get("previous_fingerprint"):
        return bool(overlap == local["fingerprint"] and published.get("fingerprint") == local["previous_fingerprint"])
    shows_overlap = published.get("previous_fingerprint") and published["fingerprint"] == local.get("fingerprint")
    return overlap is None and bool(shows_overlap)


def read_overlap(path: str) -> Optional[str]:
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except FileNotFoundError:
        return None


def read_config(host: str, path: str) -> str:
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError as error:
        raise Refusal(
            f"Cannot read {path} on {host}: {error.strerror}. Set authority_billet_config to the server's "
            "configuration file."
        ) from error


if __name__ == "__main__":
    ARGUMENTS = {
        "target": TARGET_ARGUMENT,
        "unit": UNIT_ARGUMENT,
        "user": {"required": True},
        "config": {"required": True},
        "overlap_file": {"required": True},
    }
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), inspect)
