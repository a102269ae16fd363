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


class ActionModule(Action):
    refusal_advice = ""

    def perform(self, authority: str, config: str, binary: str, node_groups: list[str], abandoned: list[str]) -> Result:
        """authority is the new authority's PEM certificate, or empty if there is nothing to retire."""
        groups = self.variables["group_names"]
        in_node_group = bool(set(node_groups) & set(groups))
        progress = Progress(State.NOT_NEEDED)
        if authority and self.variables["inventory_hostname"] not in abandoned:
            directory = MACOS_DIRECTORY if "macos" in groups else LINUX_DIRECTORY
            found = self.run_module("node_info", named=config, packaged=f"{directory}/billet.yaml", binary=binary)
            expected = inventory.expectation(self.host, directory, in_node_group=in_node_group)
            judge = cache(partial(self.judge, authority=authority))
            progress = nodes.inspect(nodes.Host.from_result(found), expected, judge)
        # One inventory may hold several deployments, each in its own groups.
        if progress.state is State.OTHER_DEPLOYMENT and not in_node_group:
            progress = Progress(State.NOT_A_NODE, progress.state.value, progress.read)
        return {
            **progress.as_result(),
            "listed": in_node_group or inventory.is_set(self.host, "node", "tls"),
            "has_pool": inventory.is_set(self.host, "server", "pool"),
        }

    def judge(self, tls: NodeTLS, authority: str) -> Progress:
        found = self.run_module("certificate_info", cert=tls.cert, ca=tls.ca, key=tls.key, root=tls.root)
        return renewal.judge(renewal.NodeFiles.from_result(found), authority, datetime.now(timezone.utc))
