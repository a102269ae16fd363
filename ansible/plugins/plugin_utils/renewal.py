"""Whether a node survives the retirement, and the report on all nodes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from enum import Enum

from .certificates import is_issued_by, parse, parse_all, validity


class State(Enum):
    READY = "ready"
    NOT_A_NODE = "not a node"
    GIVEN_UP = "given up"
    # The host was not contacted, because it is given up or there is nothing to retire.
    NOT_NEEDED = "not needed"

    NOT_RENEWED = "has not renewed"
    EXPIRED = "has an expired certificate"
    NOT_YET_VALID = "has a certificate that is not yet valid"
    DISTRUSTS = "does not trust the new authority"
    UNREADABLE = "has a certificate file that cannot be read"
    NO_CONFIG = "has a billet.yaml that cannot be read"
    UNRESOLVED = "has a billet_config that cannot be computed"
    UNREACHABLE = "is unreachable"
    FAILED = "failed"
    NOT_CHECKED = "was not checked"
    LEFT_EARLIER = "failed or was unreachable in an earlier play"


# The states that block the retirement.
REMEDIES = {
    State.NOT_RENEWED: "Wait for the renewal, or issue a new certificate.",
    State.EXPIRED: "An expired certificate cannot be renewed. Issue a new certificate.",
    State.NOT_YET_VALID: "Check the clocks of this machine and the controllers. Then wait, or issue a new certificate.",
    State.DISTRUSTS: "Issue a new certificate, and install the ca.crt that comes with it.",
    State.UNREADABLE: "Check the files, and that authority_billet_config names the node's billet.yaml.",
    State.NO_CONFIG: "Repair the file, or let Ansible's account read the file.",
    State.UNRESOLVED: "Set authority_billet_config to the host's billet.yaml, or define the variable.",
    State.UNREACHABLE: "Restore access.",
    State.FAILED: "Correct the failure.",
    State.NOT_CHECKED: "Remove --limit.",
    State.LEFT_EARLIER: "Correct the failure that Ansible reported above.",
}

SHOWN_NAMES = 5
SHOWN_DETAIL_LENGTH = 200


@dataclass(frozen=True)
class Progress:
    state: State
    detail: str = ""


def judge(cert: str, ca: str, authority: str, now: datetime) -> Progress:
    """Judges a node by the PEM text of its cert and ca files."""
    new = parse(authority)
    try:
        leaf, bundle = parse_all(cert)[0], parse_all(ca)
    except (IndexError, ValueError):
        return Progress(State.UNREADABLE, "node.tls.cert or node.tls.ca holds no valid certificate")
    start, end = validity(leaf)
    if end <= now:
        return Progress(State.EXPIRED, f"since {end:%Y-%m-%d}")
    if not is_issued_by(leaf, new):
        return Progress(State.NOT_RENEWED)
    if now < start:
        return Progress(State.NOT_YET_VALID, f"until {start:%Y-%m-%d %H:%M} UTC")
    return Progress(State.READY if new in bundle else State.DISTRUSTS)


def summarize(progress: Mapping[str, Progress]) -> list[str]:
    """Returns a few lines for a fleet of any size. progress is keyed by host."""
    counted = [p.state for p in progress.values() if p.state is State.READY or p.state in REMEDIES]
    lines = [f"{counted.count(State.READY)} of {len(counted)} nodes are ready."]
    for state in (*REMEDIES, State.GIVEN_UP, State.NOT_A_NODE):
        hosts = sorted(host for host, p in progress.items() if p.state is state)
        if hosts:
            names = ", ".join(describe(host, progress[host]) for host in hosts[:SHOWN_NAMES])
            more = f" and {len(hosts) - SHOWN_NAMES} more" if len(hosts) > SHOWN_NAMES else ""
            lines.append(f"{state.value} ({len(hosts)}): {names}{more}. {REMEDIES.get(state, '')}".strip())
    return lines


def describe(host: str, progress: Progress) -> str:
    detail = " ".join(progress.detail.split())[:SHOWN_DETAIL_LENGTH]
    return f"{host} ({detail})" if detail else host
