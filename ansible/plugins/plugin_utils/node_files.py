"""Whether billet can start with a node's files. retire and status each add a question about the authorities."""

from __future__ import annotations

from dataclasses import dataclass, field, fields
from datetime import datetime

from cryptography import x509
from cryptography.x509.oid import NameOID

from ..module_utils.errors import Result
from .certificates import find_signer, parse_all, subject_values, validity
from .renewal import Progress, State

GROUP_AND_OTHERS = 0o077


@dataclass(frozen=True)
class NodeFiles:
    """The files of node.tls, as the module certificate_info found them."""

    cert_path: str
    # The name that the certificate must have. See NodeTLS.name.
    node_name: str = ""
    ca_path: str = ""
    # Empty if nothing names the key, and no key is beside the certificate.
    key_path: str = ""
    # The node's PEM certificate and every certificate of its bundle, even if billet skips them.
    cert: str = ""
    ca: str = ""
    # The certificates of ca that billet loads.
    loadable_ca: str = ""
    # The further certificates of node.crt, which the node sends to the controller.
    chain: list[str] = field(default_factory=list)
    # The paths that are symbolic links.
    links: list[str] = field(default_factory=list)
    # cert_path and key_path, each only if billet does not load the file's certificate or key.
    malformed: list[str] = field(default_factory=list)
    key_mode: int = 0
    # Why the key is not the certificate's key.
    key_error: str = ""
    # Why the key was not compared with the certificate.
    key_unchecked: str = ""
    # Why cert or ca could not be read, and whether the certificate does not exist.
    error: str = ""
    absent: bool = False

    @classmethod
    def from_result(cls, result: Result) -> NodeFiles:
        return cls(**{known.name: result[known.name] for known in fields(cls) if known.name in result})


@dataclass(frozen=True)
class Judgement:
    certificate: x509.Certificate
    # Includes the certificates that billet skips, because they still identify the signer.
    bundle: list[x509.Certificate]
    # The fingerprint of the certificate's signer, or "" if the bundle lacks the signer.
    signer: str
    # Each reason why billet cannot start, with its detail. Empty if billet can start.
    faults: dict[State, str]

    @property
    def names(self) -> tuple[str, ...]:
        return subject_values(self.certificate, NameOID.COMMON_NAME)


def judge_files(files: NodeFiles, deployment: tuple[str, ...], now: datetime) -> Judgement | Progress:
    """Follows billet's nodeBundle. A Progress says why the files show no node of the deployment."""
    read = (files.cert_path,)
    if files.absent:
        return Progress(State.NO_CERTIFICATE, read=read)
    leaf = next(iter(parse_all(files.cert)), None)
    if leaf is None:
        return Progress(State.UNREADABLE, files.error or "node.tls.cert holds no valid certificate", read)
    # billet puts the deployment ID in the organization.
    if subject_values(leaf, NameOID.ORGANIZATION_NAME) not in ((), deployment):
        return Progress(State.OTHER_DEPLOYMENT, read=read)
    # Such a node starts, but every controller rejects its handshake.
    if not all(map(parse_all, files.chain)):
        return Progress(State.UNREADABLE, "node.tls.cert holds a damaged certificate after the node's own", read)

    bundle, (start, end) = parse_all(files.ca), validity(leaf)
    signer, malformed = find_signer(leaf, bundle), list(files.malformed)
    faults = {}
    if end <= now:
        faults[State.EXPIRED] = f"since {end:%Y-%m-%d}"
    if now < start:
        faults[State.NOT_YET_VALID] = f"until {start:%Y-%m-%d %H:%M} UTC"
    if not signer:
        faults[State.NO_SIGNER] = files.ca_path
    elif not find_signer(leaf, parse_all(files.loadable_ca)):
        malformed.append(files.ca_path)
    if files.key_error:
        faults[State.WRONG_KEY] = files.key_error
    # Of several common names, Go keeps the last.
    issued_for = "".join(subject_values(leaf, NameOID.COMMON_NAME)[-1:])
    if files.node_name not in ("", issued_for):
        faults[State.WRONG_NAME] = f"node.name is {files.node_name!r}, and the certificate is for {issued_for!r}"
    if files.links:
        faults[State.LINK] = ", ".join(files.links)
    if files.key_mode & GROUP_AND_OTHERS:
        faults[State.KEY_MODE] = f"{files.key_path} has mode {files.key_mode:04o}"
    if malformed:
        faults[State.MALFORMED] = ", ".join(dict.fromkeys(malformed))
    return Judgement(leaf, bundle, signer, faults)
