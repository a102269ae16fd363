"""Lists the hosts that retire must inspect."""

from ..module_utils.errors import Result
from ..plugin_utils.action import Check
from ..plugin_utils.inventory import may_be_node


class ActionModule(Check):
    def perform(self, groups: list[str]) -> Result:
        """Returns the hosts of the groups, and every other host whose billet_config has a node."""
        members = self.variables["groups"]
        grouped = {host for group in groups for host in members[group]}
        return {"hosts": [host for host in members["all"] if host in grouped or may_be_node(self.other_host(host))]}
