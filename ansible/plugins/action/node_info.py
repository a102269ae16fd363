"""Finds out whether a host is a node, and whether the retirement would disconnect it."""

from dataclasses import replace
from datetime import datetime, timezone
from functools import cache, partial

from cryptography.x509.oid import NameOID

from ..module_utils.errors import Result
from ..plugin_utils import inventory, nodes
from ..plugin_utils.action import Action
from ..plugin_utils.certificates import is_issued_by, parse, subject_values
from ..plugin_utils.config import NodeTLS
from ..plugin_utils.node_files import NodeFiles, judge_files
from ..plugin_utils.renewal import COPY_REMEDIES, Progress, State

# Where billet's packages keep billet.yaml.
LINUX_DIRECTORY = "/etc/billet"
MACOS_DIRECTORY = "/usr/local/etc/billet"

# A node's verdict is the first of these states that applies. A new certificate also mends the later states.
PRECEDENCE = (
    State.EXPIRED,
    State.NOT_RENEWED,
    State.NOT_YET_VALID,
    State.DISTRUSTS,
    State.NO_SIGNER,
    State.WRONG_KEY,
    *COPY_REMEDIES,
)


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

    def read_files(self, tls: NodeTLS) -> NodeFiles:
        found = self.run_module("certificate_info", cert=tls.cert, ca=tls.ca, key=tls.key, root=tls.root)
        return replace(NodeFiles.from_result(found), node_name=tls.name)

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
        verdict = judge_renewal(self.read_files(tls), authority, datetime.now(timezone.utc))
        # A spare certificate may show a node that has not renewed, but the form of unused files stops no node.
        return (
            replace(verdict, state=State.READY, detail="") if tls.spare and verdict.state in COPY_REMEDIES else verdict
        )


def judge_renewal(files: NodeFiles, authority: str, now: datetime) -> Progress:
    """A node is ready if it can start, and holds and trusts authority, the new authority's PEM certificate."""
    new = parse(authority)
    node = judge_files(files, subject_values(new, NameOID.ORGANIZATION_NAME), now)
    if isinstance(node, Progress):
        return node
    faults = dict(node.faults)
    if not is_issued_by(node.certificate, new):
        faults[State.NOT_RENEWED] = ""
    if new not in node.bundle:
        faults[State.DISTRUSTS] = ""
    if files.key_path and files.key_unchecked:
        faults[State.WRONG_KEY] = files.key_unchecked
    state = min(faults, key=PRECEDENCE.index, default=State.READY)
    return Progress(state, faults.get(state, ""), (files.cert_path,), node.names)
