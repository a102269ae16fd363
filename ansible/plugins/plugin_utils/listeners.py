"""Checks the certificates that the controllers present to nodes."""

from ..module_utils.errors import Refusal, Result
from ..module_utils.manual import GUIDES
from ..module_utils.unit import journal_command
from .certificates import is_issued_by, parse
from .controllers import Controller


def presented_certificate(probe: Result, host: str, unit_name: str) -> str | None:
    """Returns the certificate in a result of listener_info, or None if nothing answered."""
    if probe.get("error"):
        raise Refusal(f'{probe["error"]} Read billet\'s log on {host} with "{journal_command(unit_name)}".')
    return probe.get("presented")


def require_signer(controller: Controller, presented: str, signer: str, signer_certificate: str) -> None:
    if not is_issued_by(parse(presented), parse(signer_certificate)):
        raise Refusal(
            f"billet on {controller.name} presents a certificate that {signer} did not issue. A restart can cut off "
            "nodes that still connect, so first run billetdev.authority.status with ANSIBLE_DISPLAY_OK_HOSTS=true. "
            'Only if its report covers every node and has no line "Cannot connect": read billet\'s log on '
            f'{controller.name} with "{journal_command(controller.unit_name)}", check that the server uses the state '
            "directory that the inventory names, and restart the server. Otherwise repair the authority in place of "
            f"a restart: {GUIDES}ca-repair.md#repair-the-authority"
        )
