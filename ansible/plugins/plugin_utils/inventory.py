"""What billet_config says about a host's node."""

from __future__ import annotations

from .config import DEFAULT_LISTEN, NodeTLS, is_loopback
from .nodes import Expectation
from .renewal import Progress, State
from .variables import Unresolved, Variables


def has_node(host: Variables) -> bool | None:
    """Returns None if billet_config cannot be computed."""
    try:
        return host.lookup("billet_config", "node") is not None
    except Unresolved:
        return None


def is_set(host: Variables, *path: str) -> bool:
    """The host's own file is checked too, so a value that cannot be computed counts as missing."""
    try:
        return host.lookup("billet_config", *path) is not None
    except Unresolved:
        return False


def expectation(host: Variables, directory: str, *, in_node_group: bool) -> Expectation:
    """directory is where billet's package keeps billet.yaml."""
    # billet has no default for node.tls. These are the paths that "billet ca issue" suggests.
    default = NodeTLS(cert=f"{directory}/tls/node.crt", ca=f"{directory}/tls/ca.crt", key="")
    is_node = bool(has_node(host))
    try:
        if host.lookup("billet_config", "node", "tls") is not None:
            cert, ca, key = (host.text("billet_config", "node", "tls", name) for name in ("cert", "ca", "key"))
            tls = NodeTLS(cert or default.cert, ca or default.ca, key)
            return Expectation(tls, default, None, is_node, in_node_group)
        if is_node:
            dials_loopback = is_loopback(server_address(host))
            verdict = Progress(State.READY, "needs no certificate") if dials_loopback else None
        else:
            verdict = None if in_node_group and not is_set(host, "server") else Progress(State.NOT_A_NODE)
    except Unresolved as error:
        verdict = Progress(State.UNRESOLVED, str(error)) if in_node_group or is_node else Progress(State.NOT_A_NODE)
    return Expectation(default, default, verdict, is_node, in_node_group)


def server_address(host: Variables) -> str:
    """A node beside a server dials that server by default."""
    address = host.text("billet_config", "node", "server_addr")
    if address or host.lookup("billet_config", "server") is None:
        return address
    return host.text("billet_config", "server", "listen") or DEFAULT_LISTEN
