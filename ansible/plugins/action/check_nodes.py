"""Checks that the retirement would disconnect no node."""

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.errors import Refusal, Result
from ..plugin_utils import renewal
from ..plugin_utils.action import Check, describe_failure
from ..plugin_utils.renewal import Progress, State


class ActionModule(Check):
    def perform(self, plan: Result, hosts: list[str], abandoned: list[str]) -> Result:
        """hosts holds every controller and every host in a node group."""
        unknown = [name for name in abandoned if name not in hosts]
        if unknown:
            raise Refusal(
                f"authority_abandoned_nodes names {', '.join(unknown)}, which is not a node. Use the nodes' "
                "inventory names."
            )
        results = {host: self.host_variable(host, "_node") for host in hosts}
        progress = {host: self.read_progress(result) for host, result in results.items()}
        # A node that was found on a controller does not show that the inventory lists the fleet.
        listed = [host for host, result in results.items() if (result or {}).get("listed", True)]
        has_nodes = any(progress[host].state is not State.NOT_A_NODE for host in listed)
        if not has_nodes and not self.is_true(plan, "authority_no_nodes"):
            raise Refusal(
                "The inventory has no nodes in the groups linux and macos, so no renewal can be checked. Add the "
                "nodes. If only controllers hold a node certificate, or no host does, set authority_no_nodes=true."
            )
        if not plan["restarts"]:
            return {"report": [f"Every controller and the store hold only {plan['new']}. There is nothing to retire."]}

        progress.update({host: Progress(State.GIVEN_UP) for host in abandoned})
        report = renewal.summarize(progress)
        reasons = []
        if any(p.state in renewal.REMEDIES for p in progress.values()):
            reasons.append(
                "The retirement would disconnect the nodes that are not ready. To give a node up, add its name to "
                "authority_abandoned_nodes."
            )
        pools = [host for host in plan["steps"] if self.has_pool(host)]
        if pools and not self.is_true(plan, "authority_pool_ready"):
            reasons.append(
                f"server.pool is set on {', '.join(pools)}, and the rented hosts are in no inventory, so they were "
                "not checked. When each rented host has renewed or was returned, set authority_pool_ready=true."
            )
        if reasons:
            # Without the last key, Ansible prints the report as one line.
            message = " ".join([*reasons, self.refusal_advice])
            return {"failed": True, "msg": message, "report": report, "_ansible_verbose_always": True}
        return {"report": report}

    def has_pool(self, controller: str) -> bool:
        """The inventory and the controller's own file can each name a pool."""
        return any((self.host_variable(controller, name) or {}).get("has_pool") for name in ("_controller", "_node"))

    def is_true(self, plan: Result, name: str) -> bool:
        # hostvars lacks the variables of import_playbook.
        value = self.host_variable(plan["active"], name)
        return bool(boolean(self.lookup(name) if value is None else value, strict=False))

    def read_progress(self, result: Result | None) -> Progress:
        if result is None:
            return Progress(State.NOT_CHECKED if self.variables.get("ansible_limit") else State.LEFT_EARLIER)
        if result.get("unreachable"):
            return Progress(State.UNREACHABLE, describe_failure(result))
        if result.get("failed") or "state" not in result:
            return Progress(State.FAILED, describe_failure(result))
        return Progress(State(result["state"]), result["detail"])
