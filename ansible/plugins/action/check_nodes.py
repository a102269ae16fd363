"""Checks that the retirement would disconnect no node."""

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.utils.display import Display

from ..module_utils.errors import Refusal, Result
from ..module_utils.manual import GUIDES
from ..plugin_utils import admissions, renewal
from ..plugin_utils.action import Check, describe_failure
from ..plugin_utils.inventory import has_node
from ..plugin_utils.plans import CheckedPlan
from ..plugin_utils.renewal import Progress, State
from ..plugin_utils.uninspected import Uninspected
from ..plugin_utils.variables import Unloadable, Unresolved

NOT_INSPECTED = (State.UNREACHABLE, State.FAILED, State.NOT_CHECKED, State.LEFT_EARLIER)

# Ends each refusal that offers authority_abandoned_nodes.
REVOKE_LOST_NODE = (
    "A node that you give up still connects if it has renewed, so if its machine is lost or removed, also revoke "
    f"the node: {GUIDES}ca-repair.md#revoke-a-node"
)


def host_names(hosts: Iterable[str]) -> set[str]:
    """A node is often named after its host without the domain."""
    return {name for host in hosts for name in (host, host.partition(".")[0])}


class FleetCheck(Check):
    """Reads what earlier tasks have recorded about the controllers and the nodes."""

    def installation(self, controller: str) -> admissions.Installation:
        settings = self.host_variable(controller, "_authority_installation")
        return admissions.Installation(controller, **{name: str(value) for name, value in settings.items()})

    def may_have_node(self, unloadable_host: str) -> bool:
        """Returns whether the host's readable variables suggest a node.

        A billet_config that cannot be computed suggests a node, because its node section may come from the
        unreadable file. The group all is the exception, because unrelated hosts inherit its variables too.
        """
        sources = self.source_reader.read(unloadable_host)
        shared, own = self.readable_configs(sources, sources.shared), self.readable_configs(sources, sources.own)
        return any(has_node(config) for config in shared) or any(has_node(config) is not False for config in own)

    def drop_explained_nodes(
        self, comparison: admissions.Comparison, progress: dict[str, Progress], uninspected: Uninspected
    ) -> admissions.Comparison:
        """An unseen node casts no suspicion on other hosts if its own host is given up or is not ready."""
        hosts = [host for host, p in progress.items() if p.state is State.GIVEN_UP or p.state in renewal.REMEDIES]
        explained = self.node_names(hosts) - self.node_names(uninspected.unloadable + uninspected.unasked)
        return replace(comparison, unseen=[name for name in comparison.unseen if name not in explained])

    def node_names(self, hosts: list[str]) -> set[str]:
        """Returns the hosts' own names, and the node names that the inventory gives to the hosts."""
        names = host_names(hosts)
        for host in hosts:
            try:
                configs = [self.other_host(host)]
            except Unloadable:
                sources = self.source_reader.read(host)
                configs = self.readable_configs(sources, sources.shared + sources.own)[-1:]
            # Ansible raises its own error for a name that is encrypted inline.
            with suppress(Unresolved, AnsibleError):
                names.update(config.text("billet_config", "node", "name") for config in configs)
        return names

    def read_progress(self, result: Result | None) -> Progress:
        if result is None:
            return Progress(State.NOT_CHECKED if self.variables.get("ansible_limit") else State.LEFT_EARLIER)
        if result.get("unreachable"):
            return Progress(State.UNREACHABLE, describe_failure(result))
        if result.get("failed") or "state" not in result:
            return Progress(State.FAILED, describe_failure(result))
        return Progress.from_result(result)


class ActionModule(FleetCheck):
    def perform(
        self, plan: CheckedPlan, hosts: list[str], doubtful: list[str], unloadable: list[str], abandoned: list[str]
    ) -> Result:
        """hosts, doubtful and unloadable are the result of find_nodes."""
        unknown = [name for name in abandoned if name not in hosts and name not in unloadable]
        if unknown:
            raise Refusal(
                f"authority_abandoned_nodes names {', '.join(unknown)}, which is not a node. Use the nodes' "
                "inventory names."
            )
        results = {host: self.host_variable(host, "_authority_node") for host in hosts}
        progress = {host: self.read_progress(result) for host, result in results.items()}
        # A doubtful host that did not answer counts as no node, unless billet's list makes the host a suspect.
        unasked = [host for host in doubtful if progress[host].state in NOT_INSPECTED and host not in abandoned]
        progress.update({host: Progress(State.NOT_A_NODE, "not inspected") for host in unasked})
        uninspected = Uninspected([host for host in unloadable if host not in abandoned], unasked)
        configured = [host for host in unloadable if self.may_have_node(host)]
        # A node that was found on a controller does not show that the inventory lists the fleet.
        listed = [
            host for host, result in results.items() if host not in plan["steps"] or (result or {}).get("listed", True)
        ]
        has_nodes = bool(configured) or any(progress[host].state is not State.NOT_A_NODE for host in listed)
        if not has_nodes and not self.is_true(plan, "authority_no_nodes"):
            reason = (
                "The inventory has no nodes in the groups linux and macos, so no renewal can be checked. Add the "
                "nodes. If only controllers hold a node certificate, or no host does, set authority_no_nodes=true."
            )
            raise Refusal(" ".join([reason, *uninspected.warnings()]))
        if not plan["restarts"]:
            return {"report": [f"Every controller and the store hold only {plan['new']}. There is nothing to retire."]}

        progress.update({host: Progress(State.GIVEN_UP) for host in abandoned})
        comparison = self.compare_admissions(plan, progress)
        suspects = uninspected.suspects(configured, self.drop_explained_nodes(comparison, progress, uninspected))
        failures = {host: self.read_progress(results[host]) for host in suspects.unasked}
        report = renewal.summarize(progress | failures, comparison.caveats())
        reported = host_names(progress) | self.node_names([*unloadable, *(h for h in hosts if not progress[h].names)])
        warnings = comparison.warnings(reported, host_names(self.variables["groups"]["all"])) + uninspected.warnings()
        for warning in warnings:
            Display().warning(warning)
            report.append(f"Warning: {warning}")
        reasons = suspects.explain_refusal()
        if any(p.state in renewal.REMEDIES for p in progress.values()):
            reasons.append(
                "The retirement would disconnect the nodes that are not ready. To give a node up, add its name to "
                "authority_abandoned_nodes."
            )
        closing = [self.refusal_advice, REVOKE_LOST_NODE] if reasons else [self.refusal_advice]
        pools = [host for host in plan["steps"] if self.has_pool(host)]
        if pools and not self.is_true(plan, "authority_pool_ready"):
            reasons.append(
                f"server.pool is set on {', '.join(pools)}, and the rented hosts are in no inventory, so they were "
                "not checked. When each rented host has renewed or was returned, set authority_pool_ready=true. "
                "The pool cannot replace a returned host until the retirement, so return hosts last."
            )
        if reasons:
            # Without the last key, Ansible prints the report as one line.
            message = " ".join([*reasons, *closing])
            return {"failed": True, "msg": message, "report": report, "_ansible_verbose_always": True}
        return {"report": report, "reminders": [f"Warning: {reminder}" for reminder in comparison.reminders()]}

    def compare_admissions(self, plan: CheckedPlan, progress: dict[str, Progress]) -> admissions.Comparison:
        controllers = [plan["active"], *plan["steps"]]
        results = {self.installation(host): self.host_variable(host, "_authority_admissions") for host in controllers}
        return admissions.compare(results, {name for verdict in progress.values() for name in verdict.names})

    def is_true(self, plan: CheckedPlan, name: str) -> bool:
        # hostvars lacks the variables of import_playbook.
        value = self.host_variable(plan["active"], name)
        return bool(boolean(self.host.lookup(name) if value is None else value, strict=False))
