"""Runs a host command of the provider's binary."""

import json
import time
from typing import Iterator, Optional, Sequence, Tuple

from ansible.module_utils.basic import AnsibleModule

from .errors import Refusal, Result

# The arguments that say which controller and which store a command is for.
TARGET_ARGUMENT = {
    "type": "dict",
    "required": True,
    "options": {
        name: {"type": "str", "required": True}
        for name in ("host", "binary", "deployment", "state_dir", "store", "region")
    },
}

# AWS can return the previous version even after a different read has confirmed a write.
STALE_READ_PAUSES = (1, 1, 2, 2, 4, 4, 8, 8)

# The playbook's user has typed no flag, so a command's message needs the variable behind each flag.
FLAG_VARIABLES = {
    "--deployment": "authority_deployment",
    "--store": "authority_store",
    "--region": "authority_region",
    "--state-dir": "authority_dir or billet_config",
}


def lag_advice(store: str) -> str:
    """Returns what precedes the other remedies if the store may have returned an older version. A file cannot."""
    advice = "AWS may be lagging behind a recent publish, so first repeat the same command. If it fails again: "
    return "" if store.startswith("file=") else advice


def attempts() -> Iterator[None]:
    """Yields once for each attempt at a read that may be stale, and pauses between the attempts."""
    yield
    for pause in STALE_READ_PAUSES:
        time.sleep(pause)
        yield


class CommandFailed(Refusal):
    """The command ran and failed. report is empty if the command printed no report."""

    def __init__(self, message: str, report: Result) -> None:
        super().__init__(message)
        self.report = report


def execute(module: AnsibleModule, command: str, flags: Sequence[str], store: str = "") -> Tuple[int, str, str]:
    """Returns the command's exit status, standard output and standard error. store overrides the target's store."""
    target = module.params["target"]
    words = [
        target["binary"],
        command,
        "--deployment=" + target["deployment"],
        "--state-dir=" + target["state_dir"],
        "--store=" + (store or target["store"]),
        "--region=" + target["region"],
        *flags,
    ]
    try:
        status, stdout, stderr = module.run_command(words, expand_user_and_vars=False, handle_exceptions=False)
    except OSError as error:
        raise Refusal(
            f"{describe_failed(target, command)} {error.strerror}. If the binary is missing or damaged, run "
            "billetdev.authority.adopt with authority_binary_dir."
        ) from error
    return status, stdout, stderr


def describe_failed(target: Result, command: str) -> str:
    return f"{target['binary']} {command} failed on {target['host']}."


def run_host_command(module: AnsibleModule, command: str, flags: Sequence[str] = ()) -> Result:
    """Returns the command's JSON report. Refuses a failure, and files that billet cannot read."""
    target = module.params["target"]
    status, stdout, stderr = execute(module, command, ["--json", *flags])
    try:
        report: Optional[Result] = json.loads(stdout)
    except ValueError:
        report = None
    # The status command reports a difference with exit status 2.
    if report is None or status not in ((0, 2) if command == "status" else (0,)):
        reason = name_variables(stderr.strip()) or f"The exit status was {status}."
        raise CommandFailed(f"{describe_failed(target, command)} {reason}", report or {})
    if "inaccessible" in report:
        remedy = report["inaccessible"]["remedy"]
        # The next run changes nothing, and so would not repeat the warnings about this run's change.
        warnings = report.get("warnings", []) if report.get("changed") else []
        kept = "".join(f"Warning: {warning}\n\n" for warning in warnings if warning != remedy)
        raise Refusal(f"{target['host']} was not restarted. {kept}{remedy}")
    if status != 0 and "message" in report:
        report["message"] = name_variables(report["message"])
    return report


def name_variables(message: str) -> str:
    sources = [f"{flag} from {variable}" for flag, variable in FLAG_VARIABLES.items() if flag in message]
    return f"{message}\n\nThe playbook takes {', '.join(sources)}." if sources else message
