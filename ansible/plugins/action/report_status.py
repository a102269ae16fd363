"""Describes the controllers, the signers of the nodes, and the nodes that are cut off. The report chooses no target."""

from collections.abc import Mapping, Sequence

from ..module_utils.errors import Result
from ..module_utils.manual import GUIDES
from ..plugin_utils import admissions, renewal, trust
from ..plugin_utils.renewal import Progress, State, abbreviate
from ..plugin_utils.uninspected import Uninspected
from . import check_nodes

CLOSING = (
    "This report comes from files. A running server or node may still use the files that it loaded at its start.",
    f"To choose a target and repair: {GUIDES}ca-repair.md#repair-the-authority",
)


class ActionModule(check_nodes.FleetCheck):
    def perform(
        self, controllers: list[str], hosts: list[str], doubtful: list[str], unloadable: list[str], abandoned: list[str]
    ) -> Result:
        """hosts, doubtful and unloadable are the result of find_nodes."""
        answers = {host: self.host_variable(host, "_authority_status") for host in controllers}
        silent = {
            host: self.read_progress(answer) for host, answer in answers.items() if "output" not in (answer or {})
        }
        results = {host: self.host_variable(host, "_authority_node") for host in hosts}
        progress = {host: self.read_progress(result) for host, result in results.items()}
        progress.update({host: Progress(State.GIVEN_UP) for host in abandoned if host in hosts + unloadable})

        asked = [host for host in controllers if self.host_variable(host, "_authority_installation")]
        comparison = admissions.compare(
            {self.installation(host): self.host_variable(host, "_authority_admissions") for host in asked},
            {name for verdict in progress.values() for name in verdict.names},
            without_list="no controller that answered has both a running billet unit and its deployment-id",
        )
        unasked = [host for host in doubtful if progress[host].state in check_nodes.NOT_INSPECTED]
        uninspected = Uninspected([host for host in unloadable if host not in abandoned], unasked)
        configured = [host for host in unloadable if self.may_have_node(host)]
        suspects = uninspected.suspects(configured, self.drop_explained_nodes(comparison, progress, uninspected))
        unknown = {
            host: verdict
            for host, verdict in (progress | silent).items()
            if verdict.state not in (State.READY, State.NOT_A_NODE, State.GIVEN_UP)
            and (host not in unasked or host in suspects.unasked)
        }

        report = []
        for host, answer in answers.items():
            if host not in silent:
                report.append(f"Controller {host}, exit status {answer['exit_status']}:")
                report += [f"    {line}" for line in answer["output"].splitlines() if line]
        if fingerprint := self.host.text("authority_fingerprint").strip():
            report.append(f"authority_fingerprint: {fingerprint}")
        ready = {host: results[host]["signers"] for host in progress if progress[host].state is State.READY}
        report += count_signers(ready)
        report += [f"Unknown: {renewal.describe(f'{host} {p.state.value}', p)}" for host, p in unknown.items()]
        report += trust.describe(
            {host: trust.read_controller(answer or {}) for host, answer in answers.items()},
            [node for host in sorted(hosts) for node in trust.read_nodes(host, results[host] or {})],
        )
        if given_up := [host for host, verdict in progress.items() if verdict.state is State.GIVEN_UP]:
            report.append(f"Given up, and not asked ({len(given_up)}): {abbreviate(given_up)}.")
        warnings = comparison.describe("Their signers are unknown.") + uninspected.warnings()
        if pools := [host for host in asked if self.has_pool(host)]:
            warnings.append(f"server.pool is set on {', '.join(pools)}, and the rented hosts were not asked.")
        report += [f"Warning: {warning}" for warning in warnings]
        return {"report": [*report, *CLOSING], "unknown": [*unknown, *suspects.unloadable]}


def count_signers(signers: Mapping[str, Sequence[str]]) -> list[str]:
    """signers is keyed by host. A host that runs several nodes counts for each signer."""
    nodes: dict[str, list[str]] = {}
    for host in sorted(signers):
        for label in [f"Signed by {signer}" for signer in signers[host]] or ["Without need of a certificate"]:
            nodes.setdefault(label, []).append(host)
    by_size = sorted(nodes.items(), key=lambda item: -len(item[1]))
    return [f"{label} ({len(names)}): {abbreviate(names)}." for label, names in by_size] or ["No node was found."]
