"""Runs a host command of the provider's binary."""

import json
import time
from typing import Iterator, Optional, Sequence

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


def run_host_command(module: AnsibleModule, command: str, flags: Sequence[str] = ()) -> Result:
    """Returns the command's JSON report. Refuses a failure, and files that billet cannot read."""
    target = module.params["target"]
    words = [
        target["binary"],
        command,
        "--json",
        "--deployment=" + target["deployment"],
        "--state-dir=" + target["state_dir"],
        "--store=" + target["store"],
        "--region=" + target["region"],
        *flags,
    ]
    failed = f"{target['binary']} {command} failed on {target['host']}."
    try:
        status, stdout, stderr = module.run_command(words, expand_user_and_vars=False, handle_exceptions=False)
    except OSError as error:
        raise Refusal(
            f"{failed} {error.strerror}. If the binary is missing, run billetdev.authority.adopt with "
            "authority_binary_dir."
        ) from error
    try:
        report: Optional[Result] = json.loads(stdout)
    except ValueError:
        report = None
    # The status command reports a difference with exit status 2.
    if report is None or status not in ((0, 2) if command == "status" else (0,)):
        raise CommandFailed(f"{failed} {stderr.strip() or f'The exit status was {status}.'}", report or {})
    if "inaccessible" in report:
        raise Refusal(f"{target['host']} was not restarted. {report['inaccessible']['remedy']}")
    return report
