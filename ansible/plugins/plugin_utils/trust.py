"""Finds the nodes that a controller's next start cuts off, because one side does not trust the other."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm

from ..module_utils.errors import Result
from .certificates import find_signer, fingerprint, is_issued_by, is_same_issuer, parse, parse_all


@dataclass(frozen=True)
class Node:
    # The host's name, followed by the certificate's path if the host has several certificates.
    label: str
    certificate: x509.Certificate
    bundle: list[x509.Certificate]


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
        Node(f"{host} ({files['path']})" if len(found) > 1 else host, parse(files["cert"]), parse_all(files["ca"]))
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
    if not any(is_same_issuer(trusted, serving) for trusted in node.bundle):
        return f"the node's ca.crt lacks the controller's certificate of {fingerprint(serving)}"
    # A node does not start unless its own bundle verifies its certificate.
    if not find_signer(node.certificate, node.bundle):
        return f"the node's ca.crt lacks the controller's certificate of {signer}"
    return ""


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
        lines.append(
            f"Checked the signer and ca.crt of {count} against {checked}, but not expiry, revocation or node.key."
        )
    for finding, hosts in findings.items():
        lines.append(f"Cannot connect to {', '.join(hosts)} after billet's next start, because {finding}.")
    return lines + [f"No node was checked against {host}, because {reason}." for host, reason in unchecked.items()]
