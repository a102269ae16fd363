"""Decides whether a host is a node, and which certificate the node uses.

The configuration with which a node runs, or will run after a boot, decides, or else the first of the
host's files that has a node section. Without such a file, the inventory says what to expect.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from ..module_utils.errors import Result
from .config import NodeTLS, parse_config
from .renewal import Progress, State, combine


@dataclass(frozen=True)
class File:
    """A billet.yaml as the module node_info found it."""

    path: str
    # The prefix of the paths in the file, if its node runs in a container.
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
    # The verdict if there is no certificate at those paths. None if the inventory expects a certificate.
    without_certificate: Progress | None
    # True if billet_config has a node section, which no file of the host can overrule.
    has_node: bool = False


# Reads and judges a node's files.
Judge = Callable[[NodeTLS], Progress]


@dataclass(frozen=True)
class Host:
    """The configurations that the module node_info found."""

    # The file of each node process.
    running: Sequence[File]
    # The file of an enabled unit, unless a process uses that file.
    enabled: Sequence[File]
    # The files that a stopped node may use, the likeliest first.
    files: Sequence[File]

    @classmethod
    def from_result(cls, result: Result) -> Host:
        return cls(*([File(**file) for file in result[name]] for name in ("running", "enabled", "files")))


def inspect(host: Host, expected: Expectation, judge: Judge) -> Progress:
    verdicts = [judge_config(file, judge) or unusable(file) for file in host.running]
    verdicts += filter(None, (judge_config(file, judge) for file in host.enabled))
    # The retirement does not affect a node of a different deployment that runs on the same host.
    if own := [verdict for verdict in verdicts if verdict.state is not State.OTHER_DEPLOYMENT]:
        return combine(own)
    present = [file for file in host.files if not file.absent]
    for file in present:
        if verdict := judge_config(file, judge):
            return verdict
    return judge_expectation(present, expected, judge)


def judge_config(file: File, judge: Judge) -> Progress | None:
    """Returns None unless the file has a node section."""
    config = parse_config(file.text)
    if config is None or not config.has_node:
        return None
    if config.node_tls is None:
        # billet starts a node without node.tls only if the node dials a loopback address.
        return Progress(State.READY, "needs no certificate", read=(file.path,))
    verdict = judge(config.node_tls.under(file.root))
    return replace(verdict, read=(file.path, *verdict.read))


def judge_expectation(present: Sequence[File], expected: Expectation, judge: Judge) -> Progress:
    """Judges a host on which no node runs, and none of whose files has a node section."""
    verdict = judge(expected.tls)
    if verdict.state is State.NO_CERTIFICATE:
        verdict = judge_without_certificate(present, expected) or verdict
    return replace(verdict, read=tuple(dict.fromkeys((*(file.path for file in present), *verdict.read))))


def judge_without_certificate(present: Sequence[File], expected: Expectation) -> Progress | None:
    """Returns None if the host should have a certificate."""
    if broken := [file for file in present if parse_config(file.text) is None]:
        return unusable(broken[0])
    if present and not expected.has_node:
        return Progress(State.NOT_A_NODE)
    return expected.without_certificate


def unusable(file: File) -> Progress:
    return Progress(State.NO_CONFIG, file.error or "not valid YAML with the node's section", read=(file.path,))
