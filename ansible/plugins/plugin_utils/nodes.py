"""Decides whether a host is a node, and which certificate the node uses.

A running node's configuration decides, and so does a node configuration that an enabled unit names.
Without either, nothing shows which file the node will use, so everything that the host and the
inventory show must be ready.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from ..module_utils.errors import Result
from .config import NodeTLS, parse_config
from .renewal import COPY_REMEDIES, Progress, State, combine, conflict


@dataclass(frozen=True)
class File:
    """A billet.yaml as the module node_info found it."""

    path: str
    # The root directory of the process that uses the file. Empty for the host's own view.
    root: str
    text: str = ""
    # Why the file could not be read.
    error: str = ""
    absent: bool = False


@dataclass(frozen=True)
class Expectation:
    """What the inventory says about a host."""

    # The inventory's paths, or else the default paths.
    tls: NodeTLS
    default: NodeTLS
    # The verdict if tls leads to no certificate. None if the inventory expects a certificate.
    without_certificate: Progress | None
    # True if billet_config has a node section, which no file of the host can overrule.
    has_node: bool
    # True if the host is in one of this deployment's node groups.
    in_node_group: bool


# Reads and judges a node's files.
Judge = Callable[[NodeTLS], Progress]


@dataclass(frozen=True)
class Host:
    """The configurations that the module node_info found."""

    # The file of each node process.
    running: Sequence[File]
    # The file of an enabled unit.
    enabled: Sequence[File]
    # The files that a stopped node may use.
    files: Sequence[File]

    @classmethod
    def from_result(cls, result: Result) -> Host:
        return cls(*([File(**file) for file in result[name]] for name in ("running", "enabled", "files")))


def inspect(host: Host, expected: Expectation, judge: Judge) -> Progress:
    deciding = [replace(judge_config(file, judge) or unusable(file), running=True) for file in host.running]
    deciding += filter(None, (judge_config(file, judge) for file in host.enabled))
    if own := of_this_deployment(deciding):
        return combine(own)
    findings = judge_everything([file for file in host.files if not file.absent], expected, judge)
    if deciding and not expected.in_node_group:
        # The host serves a different deployment, so that deployment's files are not stale.
        findings = of_this_deployment(findings) or findings
    # A badly copied file needs its own remedy, and is no sign that the file is stale.
    states = {State.READY if finding.state in COPY_REMEDIES else finding.state for finding in findings}
    return combine(findings) if len(states) == 1 else conflict(findings)


def of_this_deployment(verdicts: Sequence[Progress]) -> list[Progress]:
    """The retirement does not affect a node of a different deployment on the same host."""
    return [verdict for verdict in verdicts if verdict.state is not State.OTHER_DEPLOYMENT]


def judge_everything(present: Sequence[File], expected: Expectation, judge: Judge) -> list[Progress]:
    """Returns a finding for each file and certificate that a stopped node may use."""
    findings = [unusable(file) for file in present if parse_config(file.text) is None]
    findings += filter(None, (judge_config(file, judge) for file in present))
    findings = findings or [judge_expectation(present, expected, judge)]
    for tls in (replace(expected.tls, spare=True), replace(expected.default, spare=True)):
        # A file that names the certificate also names the right key and bundle.
        if not any(tls.cert in finding.read for finding in findings) and judge(tls).state is not State.NO_CERTIFICATE:
            findings.append(judge(tls))
    return findings


def judge_config(file: File, judge: Judge) -> Progress | None:
    """Returns None unless the file has a node section."""
    config = parse_config(file.text)
    if config is None or not config.has_node:
        return None
    if config.node_tls is None:
        # billet starts a node without node.tls only if the node dials a loopback address.
        return Progress(State.READY, "needs no certificate", read=(file.path,))
    verdict = judge(replace(config.node_tls, root=file.root))
    return replace(verdict, read=(file.path, *verdict.read))


def judge_expectation(present: Sequence[File], expected: Expectation, judge: Judge) -> Progress:
    """Judges a host whose files, if any, have only a server section."""
    verdict = judge(expected.tls)
    if verdict.state is State.NO_CERTIFICATE:
        only_server = present and not expected.has_node
        verdict = Progress(State.NOT_A_NODE) if only_server else expected.without_certificate or verdict
    return replace(verdict, read=(*(file.path for file in present), *verdict.read))


def unusable(file: File) -> Progress:
    return Progress(State.NO_CONFIG, file.error or "not valid YAML with the node's section", read=(file.path,))
