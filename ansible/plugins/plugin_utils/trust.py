"""Names the nodes that cannot start, and those that a controller's next start cuts off for lack of trust."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm

from ..module_utils.errors import Result
from .certificates import find_signer, fingerprint, is_issued_by, is_same_issuer, parse, parse_all
from .renewal import COPY_REMEDIES, State, abbreviate


@dataclass(frozen=True)
class Node:
    # The host's name, followed by the certificate's path if the host has several certificates.
    label: str
    certificate: x509.Certificate
    bundle: list[x509.Certificate]
    # The certificates of bundle that billet loads.
    loadable: list[x509.Certificate]
    # Each reason why billet cannot start, with its detail.
    faults: dict[State, str]
    # Why the key was not compared with the certificate.
    key_unchecked: str


@dataclass(frozen=True)
class Controller:
    # The PEM certificate of the current authority, followed by the previous authority's during an overlap.
    authorities: list[str]
    # Why authorities is empty.
    unchecked: str = ""


def read_nodes(host: str, result: Result) -> list[Node]:
    """result comes from the action signer_info."""
    found = result.get("files", [])
    return [
        Node(
            f"{host} ({files['path']})" if len(found) > 1 else host,
            parse(files["cert"]),
            parse_all(files["ca"]),
            parse_all(files["loadable_ca"]),
            {State(state): detail for state, detail in files.get("faults", {}).items()},
            files.get("key_unchecked", ""),
        )
        for files in found
    ]


def read_controller(result: Result) -> Controller:
    """result comes from the module status_info."""
    if "authorities" not in result:
        return Controller([], result.get("unchecked", "the controller did not answer"))
    return Controller(result["authorities"])


def find_cause(node: Node, authorities: list[x509.Certificate]) -> str:
    """Returns why the node cannot connect, or "". The signer comes first, because no bundle makes up for it."""
    signer = find_signer(node.certificate, authorities)
    if not signer:
        if any(is_issued_by(node.certificate, authority) for authority in authorities):
            return "the controller has the node's signer under a different subject"
        return "the controller lacks the node's signer"
    # During an overlap, the previous authority signs the server's certificate.
    serving = authorities[-1]
    if not holds(node.bundle, serving):
        return f"the node's ca.crt lacks the controller's certificate of {fingerprint(serving)}"
    # A node does not start unless its own bundle verifies its certificate.
    if not find_signer(node.certificate, node.bundle):
        return f"the node's ca.crt lacks the controller's certificate of {signer}"
    if not (holds(node.loadable, serving) and find_signer(node.certificate, node.loadable)):
        return f"the node's ca.crt {State.MALFORMED.value}"
    return ""


def holds(bundle: list[x509.Certificate], authority: x509.Certificate) -> bool:
    return any(is_same_issuer(trusted, authority) for trusted in bundle)


def list_findings(controller: Controller, nodes: Sequence[Node]) -> list[str]:
    """Returns each cause with its nodes. No list is shortened, because each node needs a repair."""
    authorities = [parse(pem) for pem in controller.authorities]
    cut_off: dict[str, list[str]] = {}
    for node in nodes:
        if cause := find_cause(node, authorities):
            cut_off.setdefault(cause, []).append(node.label)
    return [f"{cause} ({len(labels)}): {', '.join(labels)}" for cause, labels in cut_off.items()]


def describe(controllers: Mapping[str, Controller], nodes: Sequence[Node]) -> list[str]:
    """Returns the report's lines. Controllers with the same finding share a line."""
    findings: dict[str, list[str]] = {}
    unchecked: dict[str, str] = {}
    for host, controller in controllers.items():
        if not controller.authorities:
            unchecked[host] = controller.unchecked
            continue
        try:
            for finding in list_findings(controller, nodes):
                findings.setdefault(finding, []).append(host)
        except (UnsupportedAlgorithm, ValueError):
            # cryptography is stricter than Go, and parses a name or a key only when it is used.
            unchecked[host] = "Ansible cannot parse a certificate of the controller or of a node"

    lines = []
    if checked := ", ".join(host for host in controllers if host not in unchecked):
        count = "1 node" if len(nodes) == 1 else f"{len(nodes)} nodes"
        lines.append(f"Checked the files of {count} against {checked}, but not revocation or the files' owners.")
    lines += describe_faults(nodes)
    for finding, hosts in findings.items():
        lines.append(f"Cannot connect to {', '.join(hosts)} after billet's next start, because {finding}.")
    return lines + [f"No node was checked against {host}, because {reason}." for host, reason in unchecked.items()]


def describe_faults(nodes: Sequence[Node]) -> list[str]:
    """Returns the lines that depend on no controller. Nodes with the same fault share a line."""
    labels: dict[tuple[State, str], list[str]] = {}
    for node in nodes:
        for fault in node.faults.items():
            labels.setdefault(fault, []).append(node.label)
    lines = []
    for (state, detail), names in labels.items():
        finding = f"Cannot start ({len(names)}): {', '.join(names)}. The node {state.value} ({detail})."
        lines.append(f"{finding} {COPY_REMEDIES.get(state, '')}".strip())
    if unchecked := [f"{node.label} ({node.key_unchecked})" for node in nodes if node.key_unchecked]:
        lines.append(f"The key was not checked ({len(unchecked)}): {abbreviate(unchecked)}.")
    return lines
