"""Finds out whether a host is a node, and whether the retirement would disconnect it."""

from datetime import datetime, timezone
from functools import cache, partial

from ..module_utils.errors import Result
from ..plugin_utils import inventory, nodes, renewal
from ..plugin_utils.action import Action
from ..plugin_utils.config import NodeTLS
from ..plugin_utils.renewal import Progress, State

# Where billet's packages keep billet.yaml.
LINUX_DIRECTORY = "/etc/billet"
MACOS_DIRECTORY = "/usr/local/etc/billet"


class NodeAction(Action):
    """Finds the certificates that a host's nodes use."""

    refusal_advice = ""

    @property
    def directory(self) -> str:
        return MACOS_DIRECTORY if "macos" in self.variables["group_names"] else LINUX_DIRECTORY

    def is_in(self, node_groups: list[str]) -> bool:
        return bool(set(node_groups) & set(self.variables["group_names"]))

    def read_host(self, config: str, binary: str) -> nodes.Host:
        found = self.run_module("node_info", named=config, packaged=f"{self.directory}/billet.yaml", binary=binary)
        return nodes.Host.from_result(found)

    def read_files(self, tls: NodeTLS) -> renewal.NodeFiles:
        found = self.run_module("certificate_info", cert=tls.cert, ca=tls.ca, key=tls.key, root=tls.root)
        return renewal.NodeFiles.from_result(found)

    def inspect(self, host: nodes.Host, node_groups: list[str], judge: nodes.Judge) -> Progress:
        expected = inventory.expectation(self.host, self.directory, in_node_group=self.is_in(node_groups))
        progress = nodes.inspect(host, expected, cache(judge))
        # One inventory may hold several deployments, each in its own groups.
        if progress.state is State.OTHER_DEPLOYMENT and not expected.in_node_group:
            return Progress(State.NOT_A_NODE, progress.state.value, progress.read)
        return progress


class ActionModule(NodeAction):
    def perform(self, authority: str, config: str, binary: str, node_groups: list[str], abandoned: list[str]) -> Result:
        """authority is the new authority's PEM certificate, or empty if there is nothing to retire."""
        progress = Progress(State.NOT_NEEDED)
        if authority and self.variables["inventory_hostname"] not in abandoned:
            progress = self.inspect(
                self.read_host(config, binary), node_groups, partial(self.judge, authority=authority)
            )
        return {
            **progress.as_result(),
            "listed": self.is_in(node_groups) or inventory.is_set(self.host, "node", "tls"),
            "has_pool": inventory.is_set(self.host, "server", "pool"),
        }

    def judge(self, tls: NodeTLS, authority: str) -> Progress:
        return renewal.judge(self.read_files(tls), authority, datetime.now(timezone.utc))
