"""The verdicts on a node, and retire's report on all nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum

from ..module_utils.errors import Result
from ..module_utils.manual import GUIDES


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
    WRONG_KEY = "has a key that cannot be read or does not match its certificate"
    WRONG_NAME = "has a certificate for a different name"
    LINK = "has a symbolic link in place of a file"
    KEY_MODE = "has a key that is open to its group or others"
    MALFORMED = "has PEM formatting that billet cannot load"
    OTHER_DEPLOYMENT = "has a certificate of a different deployment"
    NO_SIGNER = "has a certificate that no authority in its bundle has signed"
    NO_CERTIFICATE = "has no certificate"
    UNREADABLE = "has a certificate file that cannot be read"
    NO_CONFIG = "has a billet.yaml that cannot be read"
    CONFLICT = "is not running, and its files disagree"
    UNRESOLVED = "has a billet_config that cannot be computed"
    UNREACHABLE = "is unreachable"
    FAILED = "failed"
    NOT_CHECKED = "was not checked"
    LEFT_EARLIER = "failed or was unreachable in an earlier play"


BECOME = "If permission is denied, set ansible_become=true for the host."
FORMER_NODE = "If the host is no longer a node, add its name to authority_abandoned_nodes."
REISSUE = "Issue a new certificate, and install all three of its files."

# The faults in how a file was copied to the node. Their remedies are right whichever authority stays.
COPY_REMEDIES = {
    State.WRONG_NAME: "Install the node's own files, or correct node.name if the certificate is the node's own.",
    State.LINK: "billet follows no link, so name the link's target in node.tls, or replace the link with a copy.",
    State.KEY_MODE: "Give the key mode 0600.",
    State.MALFORMED: (
        "Give each BEGIN and END marker its own line, without indentation or a byte order mark, and put the "
        "node's certificate first in node.crt."
    ),
}

# The states that block the retirement.
REMEDIES = {
    **COPY_REMEDIES,
    State.NOT_RENEWED: "Wait for the renewal, or issue a new certificate.",
    State.EXPIRED: f"An expired certificate cannot be renewed. Issue a new certificate. {FORMER_NODE}",
    State.NOT_YET_VALID: "Check the clocks of this machine and the controllers. Then wait, or issue a new certificate.",
    State.DISTRUSTS: REISSUE,
    State.NO_SIGNER: REISSUE,
    State.WRONG_KEY: f"Install the node.key that comes with the certificate. {BECOME}",
    State.OTHER_DEPLOYMENT: "Check that the host belongs in this inventory, and check authority_billet_config.",
    State.NO_CERTIFICATE: (
        "Issue a new certificate, because a node cannot start without a certificate. If the certificate is at a "
        f"different path, set authority_billet_config to the node's billet.yaml. {FORMER_NODE}"
    ),
    State.UNREADABLE: f"Check the files, and that authority_billet_config names the node's billet.yaml. {BECOME}",
    State.NO_CONFIG: (
        "Repair the file, or delete the file if it is stale. If the file has moved, or the unit does not name the "
        f"file, start or restart the node. {BECOME}"
    ),
    State.CONFLICT: (
        f"Start the node, or delete the stale file. If the node has no certificate, first issue a certificate. {BECOME}"
    ),
    State.UNRESOLVED: "Set authority_billet_config to the host's billet.yaml, or define the variable.",
    State.UNREACHABLE: "Restore access.",
    State.FAILED: "Correct the failure.",
    State.NOT_CHECKED: "Remove --limit.",
    State.LEFT_EARLIER: "Correct the failure that Ansible reported above.",
}

# The states whose remedy mentions a new certificate. The report then adds HOW_TO_ISSUE.
ISSUING = {
    State.NOT_RENEWED,
    State.EXPIRED,
    State.NOT_YET_VALID,
    State.DISTRUSTS,
    State.NO_SIGNER,
    State.NO_CERTIFICATE,
    State.CONFLICT,
}
HOW_TO_ISSUE = (
    "A new certificate lets a revoked node connect again, so add a node that must stay revoked to "
    "authority_abandoned_nodes instead. "
    'With billet v0.3.24, a plain "billet ca issue" leaves the node unable to connect until the retirement. '
    f"To list the revoked nodes and issue a certificate: {GUIDES}ca-repair.md#issue-a-node-certificate"
)

# The files do not tell a copy from a renewal, which needs no restart.
RESTART_REMINDER = "If you replaced a node's files and have not restarted that node, the retirement cuts it off."

SHOWN_NAMES = 5
SHOWN_DETAIL_LENGTH = 200


@dataclass(frozen=True)
class Progress:
    state: State
    detail: str = ""
    # The paths of the configuration and the certificate on which the verdict rests.
    read: tuple[str, ...] = ()
    # The node names in the certificates that the host showed.
    names: tuple[str, ...] = ()
    # True if the verdict is about the files of a running node.
    running: bool = False

    def as_result(self) -> Result:
        return {
            "state": self.state.value,
            "detail": self.detail,
            "read": list(self.read),
            "names": list(self.names),
            "running": self.running,
        }

    @classmethod
    def from_result(cls, result: Result) -> Progress:
        read, names = tuple(result["read"]), tuple(result["names"])
        return cls(State(result["state"]), result["detail"], read, names, result["running"])


def combine(verdicts: Sequence[Progress]) -> Progress:
    """A host with several nodes is ready only if every node is ready."""
    if blocking := [verdict for verdict in verdicts if verdict.state is not State.READY]:
        return replace(blocking[0], names=names_in(verdicts))
    read = tuple(dict.fromkeys(path for verdict in verdicts for path in verdict.read))
    return replace(verdicts[0], read=read, names=names_in(verdicts))


def conflict(findings: Sequence[Progress]) -> Progress:
    """Names every finding, because only the user knows which file is stale."""
    detail = "; ".join(describe(finding.state.value, finding) for finding in findings)
    return Progress(State.CONFLICT, detail, names=names_in(findings))


def names_in(verdicts: Sequence[Progress]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(name for verdict in verdicts for name in verdict.names))


def summarize(progress: Mapping[str, Progress], caveats: Sequence[str] = ()) -> list[str]:
    """Returns a few lines for a fleet of any size. progress is keyed by host, and caveats follow the count."""
    counted = [p.state for p in progress.values() if p.state is State.READY or p.state in REMEDIES]
    lines = [" ".join([f"{counted.count(State.READY)} of {len(counted)} nodes are ready.", *caveats])]
    for state in (*REMEDIES, State.GIVEN_UP, State.NOT_A_NODE, State.READY):
        if hosts := {host: progress[host] for host in sorted(progress) if progress[host].state is state}:
            names = abbreviate([describe(host, verdict) for host, verdict in hosts.items()])
            lines.append(f"{state.value} ({len(hosts)}): {names}. {advise(state, hosts)}".strip())
    if ISSUING.intersection(counted):
        lines.append(HOW_TO_ISSUE)
    return lines


def advise(state: State, hosts: Mapping[str, Progress]) -> str:
    """Returns the remedy for the hosts that are in the state."""
    if state is State.READY:
        return RESTART_REMINDER
    stopped = [host for host, verdict in hosts.items() if not verdict.running]
    if state is not State.NOT_RENEWED or not stopped:
        return REMEDIES.get(state, "")
    # The files do not tell a stopped node from a former node, so the advice covers both.
    advice = (
        f"No running node uses the certificate on {abbreviate(stopped)}, so nothing will renew that certificate. "
        f"Enable and start the node, or issue a new certificate. {FORMER_NODE}"
    )
    if running := [host for host, verdict in hosts.items() if verdict.running]:
        return f"Wait for the renewal on {abbreviate(running)}, or issue a new certificate. {advice}"
    return advice


def abbreviate(names: Sequence[str]) -> str:
    more = f" and {len(names) - SHOWN_NAMES} more" if len(names) > SHOWN_NAMES else ""
    return ", ".join(names[:SHOWN_NAMES]) + more


def describe(host: str, progress: Progress) -> str:
    # Each finding of a conflict is already shortened.
    detail = progress.detail if progress.state is State.CONFLICT else shorten(progress.detail)
    notes = "; ".join(filter(None, [detail, ", ".join(progress.read)]))
    return f"{host} ({notes})" if notes else host


def shorten(detail: str) -> str:
    return " ".join(detail.split())[:SHOWN_DETAIL_LENGTH]
