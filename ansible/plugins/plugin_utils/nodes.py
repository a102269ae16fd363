"""Decides whether a host is a node, and which certificate the node uses.

The host's own configuration and files decide. The inventory only says where else to look, and what
to expect of a host that has neither a configuration nor a certificate.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from .config import Config, NodeTLS, parse_config
from .renewal import Progress, State


@dataclass(frozen=True)
class File:
    """A file as the module node_info found it."""

    text: str = ""
    # The path, and why the file could not be read.
    error: str = ""
    absent: bool = False


@dataclass(frozen=True)
class Hint:
    """What the inventory says about a host."""

    # The inventory's paths, or else the default paths.
    tls: NodeTLS
    # The result for a host without a configuration or a certificate. None if the inventory expects a certificate.
    if_bare: Progress | None


def inspect(
    config_files: Mapping[str, File], hint: Hint, hinted_cert: File, judge: Callable[[NodeTLS], Progress]
) -> Progress:
    """judge reads and judges the certificates at two paths."""
    configs, unreadable = parse_configs(config_files)
    if named := [judge(config.node_tls) for config in configs if config.node_tls]:
        return next((progress for progress in named if progress.state is not State.READY), named[0])

    # billet starts a node without node.tls only if the node dials a loopback address.
    dials_loopback = any(config.has_node for config in configs)
    if hinted_cert.absent:
        if unreadable:
            return Progress(State.NO_CONFIG, unreadable)
        if configs:
            return Progress(State.READY if dials_loopback else State.NOT_A_NODE)
        return hint.if_bare or judge(hint.tls)
    if dials_loopback and hint.if_bare and not unreadable:
        return Progress(State.READY)

    progress = judge(hint.tls)
    if configs and not progress.detail:
        return Progress(progress.state, f"{hint.tls.cert}, which the host's billet.yaml does not name")
    return progress


def parse_configs(files: Mapping[str, File]) -> tuple[list[Config], str]:
    """Returns the configurations that the host has, and why one of them could not be read."""
    configs, unreadable = [], ""
    for path, file in files.items():
        if config := parse_config(file.text):
            configs.append(config)
        elif not file.absent:
            unreadable = file.error or f"{path} is not valid YAML with a server or node section"
    return configs, unreadable
