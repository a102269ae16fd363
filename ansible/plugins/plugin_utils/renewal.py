"""Whether a node survives the retirement, and the report on all nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from enum import Enum

from cryptography import x509
from cryptography.x509.oid import NameOID

from ..module_utils.errors import Result
from ..module_utils.manual import GUIDES
from .certificates import is_issued_by, parse, parse_all, subject_values, validity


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
    OTHER_DEPLOYMENT = "has a certificate of a different deployment"
    # Only status has this state.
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

# The states that block the retirement.
REMEDIES = {
    State.NOT_RENEWED: "Wait for the renewal, or issue a new certificate.",
    State.EXPIRED: f"An expired certificate cannot be renewed. Issue a new certificate. {FORMER_NODE}",
    State.NOT_YET_VALID: "Check the clocks of this machine and the controllers. Then wait, or issue a new certificate.",
    State.DISTRUSTS: "Issue a new certificate, and install all three of its files.",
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
    State.NO_CERTIFICATE,
    State.CONFLICT,
}
HOW_TO_ISSUE = (
    'With billet v0.3.24, a plain "billet ca issue" leaves the node unable to connect until the retirement. '
    f"To issue a certificate: {GUIDES}ca-repair.md#issue-a-node-certificate"
)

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


@dataclass(frozen=True)
class NodeFiles:
    """The files of node.tls, as the module certificate_info found them."""

    # The certificate's path.
    path: str
    # The PEM texts.
    cert: str = ""
    ca: str = ""
    # The certificates of ca that billet loads. A certificate that billet skips still identifies the signer.
    loadable_ca: str = ""
    # Why the key is not the certificate's key.
    key_error: str = ""
    # Why cert or ca could not be read, and whether the certificate does not exist.
    error: str = ""
    absent: bool = False

    @classmethod
    def from_result(cls, result: Result) -> NodeFiles:
        fields = ("cert", "ca", "loadable_ca", "key_error", "error", "absent")
        return cls(result["cert_path"], **{field: result[field] for field in fields if field in result})


def parse_files(
    files: NodeFiles, deployment: tuple[str, ...]
) -> tuple[x509.Certificate, list[x509.Certificate]] | Progress:
    """Returns the node's certificate and bundle, or why the files show no node of the deployment."""
    read = (files.path,)
    if files.error:
        return (
            Progress(State.NO_CERTIFICATE, read=read) if files.absent else Progress(State.UNREADABLE, files.error, read)
        )
    try:
        leaf, bundle = parse_all(files.cert)[0], parse_all(files.ca)
    except (IndexError, ValueError):
        return Progress(State.UNREADABLE, "node.tls.cert or node.tls.ca holds no valid certificate", read)
    # billet puts the deployment ID in the organization.
    if subject_values(leaf, NameOID.ORGANIZATION_NAME) not in ((), deployment):
        return Progress(State.OTHER_DEPLOYMENT, read=read)
    return leaf, bundle


def judge(files: NodeFiles, authority: str, now: datetime) -> Progress:
    """authority is the new authority's PEM certificate."""
    new, read = parse(authority), (files.path,)
    certificates = parse_files(files, subject_values(new, NameOID.ORGANIZATION_NAME))
    if isinstance(certificates, Progress):
        return certificates
    leaf, bundle = certificates
    verdict = judge_certificate(leaf, bundle, new, now)
    if verdict.state is State.READY and files.key_error:
        verdict = Progress(State.WRONG_KEY, files.key_error)
    return replace(verdict, read=read, names=subject_values(leaf, NameOID.COMMON_NAME))


def judge_certificate(
    leaf: x509.Certificate, bundle: list[x509.Certificate], new: x509.Certificate, now: datetime
) -> Progress:
    start, end = validity(leaf)
    if end <= now:
        return Progress(State.EXPIRED, f"since {end:%Y-%m-%d}")
    if not is_issued_by(leaf, new):
        return Progress(State.NOT_RENEWED)
    if now < start:
        return Progress(State.NOT_YET_VALID, f"until {start:%Y-%m-%d %H:%M} UTC")
    return Progress(State.READY if new in bundle else State.DISTRUSTS)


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
    stopped = [host for host, verdict in hosts.items() if not verdict.running]
    if state is not State.NOT_RENEWED or not stopped:
        return REMEDIES.get(state, "")
    # The files do not tell a stopped node from a former node, so the advice covers both.
    advice = (
        f"No running node uses the certificate on {abbreviate(stopped)}, so nothing will renew that certificate. "
        f"Start the node, or issue a new certificate. {FORMER_NODE}"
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
