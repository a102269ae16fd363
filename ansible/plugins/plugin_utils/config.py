"""What the playbooks need from billet.yaml. The file is parsed here, as a host may lack PyYAML."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field
from ipaddress import ip_address

import yaml

DEFAULT_LISTEN = "127.0.0.1:7717"


@dataclass(frozen=True)
class Server:
    listen: str
    serves_tls: bool
    has_pool: bool
    # The directory that holds ca/, as the file spells it. Empty if the file names no directory.
    identity_dir: str


@dataclass(frozen=True)
class NodeTLS:
    """The paths in node.tls, and the name that their certificate must have."""

    cert: str
    ca: str
    # Empty if it is not named.
    key: str
    # The root directory of the process that opens the files. Empty for the host's own view.
    root: str = ""
    # node.name of the billet.yaml that has these paths. If it is empty, billet accepts any name.
    name: str = field(default="", kw_only=True)
    # True if the files merely exist beside those that the host's configuration names. The field is not
    # compared, so that the same paths are read only once.
    spare: bool = field(default=False, compare=False, kw_only=True)


@dataclass(frozen=True)
class Config:
    server: Server | None
    has_node: bool
    node_tls: NodeTLS | None


def parse_config(text: str) -> Config | None:
    """Returns None if the text is not YAML with a server or a node section."""
    document = load(text)
    server, node = section(document, "server"), section(document, "node")
    if server is None and node is None:
        return None
    return Config(
        server=None if server is None else parse_server(server),
        has_node=node is not None,
        node_tls=None if node is None else parse_node_tls(node),
    )


def parse_node_tls(node: dict[str, object]) -> NodeTLS | None:
    tls, name = section(node, "tls"), node.get("name")
    if tls is None:
        return None
    paths = (str(tls.get(file) or "") for file in ("cert", "ca", "key"))
    # billet trims a name only if something is left, and so refuses a name of only white space.
    return NodeTLS(*paths, name=(name.strip() or name) if isinstance(name, str) else "")


def parse_server(server: dict[str, object]) -> Server:
    listen = str(server.get("listen") or DEFAULT_LISTEN)
    serves_tls = server.get("tls_router") is not None or not is_loopback(listen)
    identity_dir = str(server.get("identity_dir") or server.get("state_dir") or "")
    return Server(listen, serves_tls, has_pool=server.get("pool") is not None, identity_dir=identity_dir)


def is_loopback(address: str) -> bool:
    """A wildcard is not a loopback address."""
    host = address.rpartition(":")[0].strip("[]")
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def section(parent: object, name: str) -> dict[str, object] | None:
    child = parent.get(name) if isinstance(parent, dict) else None
    return child if isinstance(child, dict) else None


def load(text: str) -> object:
    """Returns None for invalid YAML, because the parser's error would quote the file."""
    # billet accepts a tab between tokens, and PyYAML does not.
    for variant in (text, text.replace("\t", " ")):
        with suppress(yaml.YAMLError, ValueError):
            return yaml.load(variant, Loader)
    return None


class Loader(yaml.SafeLoader):
    """Accepts what billet's parser accepts: any scalar as text, and a second anchor of the same name."""

    def construct_object(self, node: yaml.Node, deep: bool = False) -> object:
        if isinstance(node, yaml.ScalarNode):
            return None if node.tag == "tag:yaml.org,2002:null" else node.value
        return super().construct_object(node, deep)

    def compose_node(self, parent: yaml.Node | None, index: int) -> yaml.Node | None:
        event = self.peek_event()  # type: ignore[no-untyped-call]
        if not isinstance(event, yaml.AliasEvent):
            self.anchors.pop(event.anchor, None)
        return super().compose_node(parent, index)
