#!/usr/bin/python

DOCUMENTATION = """
module: host_command
short_description: Run a host command of terraform-provider-billet
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Refusal, Result, run_module
from ..module_utils.host_command import (
    STALE_READ_PAUSES,
    TARGET_ARGUMENT,
    CommandFailed,
    attempts,
    lag_advice,
    run_host_command,
)


def run_with_preface(module: AnsibleModule) -> Result:
    """The preface comes first, because the command's message can end with a link or a line to paste."""
    try:
        return run(module)
    except Refusal as refusal:
        raise Refusal(f"{module.params['failure_preface']} {refusal}".lstrip()) from refusal


def run(module: AnsibleModule) -> Result:
    command = module.params["command"]
    if module.check_mode and command != "status":
        raise Refusal(f"The {command} command cannot run in check mode.")
    try:
        report = run_until_fresh(module)
    except CommandFailed as failure:
        refuse_mismatch(module, failure.report)
        raise
    refuse_mismatch(module, report)
    advice = report.get("warnings", []) + ([report["message"]] if "message" in report else [])
    return {"changed": report["changed"], "report": report, "advice": advice}


def refuse_mismatch(module: AnsibleModule, report: Result) -> None:
    remedy, published = module.params["mismatch_remedy"], report.get("published", {}).get("fingerprint")
    expected = module.params["flags"].get("fingerprint")
    if remedy and published not in (None, expected):
        raise Refusal(
            f"The store holds {published}. authority_fingerprint is {expected}, so nothing was adopted. "
            f"{lag_advice(module.params['target']['store'])}{remedy}"
        )


def run_until_fresh(module: AnsibleModule) -> Result:
    """Repeats the command while the store returns the superseded authority.

    Waiting for one fresh read first would not help, because the command's own read could be stale again.
    """
    superseded = module.params["superseded"]
    flags = [f"--{name}={value}" for name, value in module.params["flags"].items()]
    for _ in attempts():
        try:
            return run_host_command(module, module.params["command"], flags)
        except CommandFailed as failure:
            published = failure.report.get("published", {}).get("fingerprint")
            if not superseded or published != superseded or failure.report["changed"]:
                raise
    target = module.params["target"]
    raise Refusal(
        f"{module.params['flags']['fingerprint']} was published, but after {sum(STALE_READ_PAUSES)} seconds "
        f"{target['host']} still finds {superseded} in the store. {lag_advice(target['store'])}Check that every "
        "controller uses the same store and region, and that nobody has rolled the store back. Then run this "
        "playbook again."
    )


if __name__ == "__main__":
    ARGUMENTS = {
        "target": TARGET_ARGUMENT,
        "command": {"choices": ["adopt", "publish", "status"], "required": True},
        "flags": {"type": "dict", "default": {}},
        # Says what earlier tasks have changed, because the command reports only its own writes.
        "failure_preface": {"type": "str", "default": ""},
        # Replaces the command's refusal of --fingerprint, a flag that the playbook's user has not typed.
        "mismatch_remedy": {"type": "str"},
        # The fingerprint that an earlier publish has replaced. A read that returns this fingerprint is stale.
        "superseded": {"type": "str"},
    }
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), run_with_preface)
