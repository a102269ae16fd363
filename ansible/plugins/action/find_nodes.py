"""Lists the hosts that retire and status must inspect."""

from ..module_utils.errors import Result
from ..plugin_utils.action import Check
from ..plugin_utils.inventory import has_node
from ..plugin_utils.variables import Unloadable


class ActionModule(Check):
    def perform(self, groups: list[str]) -> Result:
        """Returns the hosts of the groups, and every other host whose billet_config has a node or may have one.

        A host outside the groups whose variables cannot be loaded is listed apart, because any task on
        that host would end the run.
        """
        members = self.variables["groups"]
        grouped = {host for group in groups for host in members[group]}
        answers, unloadable = {}, []
        for host in members["all"]:
            try:
                answers[host] = host in grouped or has_node(self.other_host(host))
            except Unloadable:
                unloadable.append(host)
        return {
            "hosts": [host for host, answer in answers.items() if answer is not False],
            "doubtful": [host for host, answer in answers.items() if answer is None],
            "unloadable": unloadable,
        }
