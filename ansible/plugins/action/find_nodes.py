"""Lists the hosts that retire must inspect."""

from ..module_utils.errors import Result
from ..plugin_utils.action import Check
from ..plugin_utils.inventory import has_node


class ActionModule(Check):
    def perform(self, groups: list[str]) -> Result:
        """Returns the hosts of the groups, and every other host whose billet_config has a node or may have one."""
        members = self.variables["groups"]
        grouped = {host for group in groups for host in members[group]}
        answers = {host: host in grouped or has_node(self.other_host(host)) for host in members["all"]}
        return {
            "hosts": [host for host, answer in answers.items() if answer is not False],
            "doubtful": [host for host, answer in answers.items() if answer is None],
        }
