"""Finds out whether a host is a node, and whether the retirement would disconnect it."""

from datetime import datetime, timezone

from ..module_utils.errors import Result
from ..plugin_utils import nodes, renewal
from ..plugin_utils.action import Action, Unresolved
from ..plugin_utils.config import DEFAULT_LISTEN, NodeTLS, is_loopback
from ..plugin_utils.nodes import File, Hint
from ..plugin_utils.renewal import Progress, State

# Where billet's packages keep billet.yaml.
LINUX_DIRECTORY = "/etc/billet"
MACOS_DIRECTORY = "/usr/local/etc/billet"


class ActionModule(Action):
    refusal_advice = ""

    def perform(self, authority: str, config: str, node_groups: list[str], abandoned: list[str]) -> Result:
        """authority is the new authority's PEM certificate, or empty if there is nothing to retire."""
        groups = self.variables["group_names"]
        in_node_group = bool(set(node_groups) & set(groups))
        progress = Progress(State.NOT_NEEDED)
        if authority and self.variables["inventory_hostname"] not in abandoned:
            directory = MACOS_DIRECTORY if "macos" in groups else LINUX_DIRECTORY
            # A controller whose server has a file of its own may run a node from the packaged file.
            configs = [config, f"{directory}/billet.yaml"]
            progress = self.inspect(authority, configs, self.hint(directory, in_node_group=in_node_group))
        return {
            "state": progress.state.value,
            "detail": progress.detail,
            "listed": in_node_group or self.is_set("node", "tls"),
            "has_pool": self.is_set("server", "pool"),
        }

    def inspect(self, authority: str, configs: list[str], hint: Hint) -> Progress:
        found = self.run_module("node_info", configs=configs, certificates=[hint.tls.cert, hint.tls.ca])
        hinted = files(found["certificates"])

        def judge(tls: NodeTLS) -> Progress:
            read = hinted
            if tls != hint.tls:
                read = files(self.run_module("node_info", configs=[], certificates=[tls.cert, tls.ca])["certificates"])
            cert, ca = read[tls.cert], read[tls.ca]
            if cert.error or ca.error:
                return Progress(State.UNREADABLE, cert.error or ca.error)
            return renewal.judge(cert.text, ca.text, authority, datetime.now(timezone.utc))

        return nodes.inspect(files(found["configs"]), hint, hinted[hint.tls.cert], judge)

    def hint(self, directory: str, *, in_node_group: bool) -> Hint:
        # billet has no default for node.tls. These are the paths that "billet ca issue" suggests.
        default = NodeTLS(f"{directory}/tls/node.crt", f"{directory}/tls/ca.crt")
        try:
            if self.config("node", "tls") is not None:
                cert, ca = (self.text("billet_config", "node", "tls", name) for name in ("cert", "ca"))
                return Hint(NodeTLS(cert or default.cert, ca or default.ca), if_bare=None)
            if not in_node_group or (self.config("node") is None and self.config("server") is not None):
                return Hint(default, Progress(State.NOT_A_NODE))
            return Hint(default, Progress(State.READY) if is_loopback(self.server_address()) else None)
        except Unresolved as error:
            return Hint(default, Progress(State.UNRESOLVED, str(error)))

    def server_address(self) -> str:
        """A node beside a server dials that server by default."""
        address = self.text("billet_config", "node", "server_addr")
        if address or self.config("server") is None:
            return address
        return self.text("billet_config", "server", "listen") or DEFAULT_LISTEN

    def is_set(self, *path: str) -> bool:
        """The host's own file is checked too, so a value that cannot be computed counts as missing."""
        try:
            return self.config(*path) is not None
        except Unresolved:
            return False

    def config(self, *path: str) -> object:
        return self.lookup("billet_config", *path)


def files(found: Result) -> dict[str, File]:
    return {path: File(**file) for path, file in found.items()}
