"""Decides whether retire may skip the hosts that it could not load or ask.

Such a host is skipped only if nothing suggests that the host is a node.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from .admissions import UNREAD, UNSEEN, Comparison
from .renewal import abbreviate

SHOW_ERROR = '"ansible-inventory -i INVENTORY --host NAME" shows the error.'


@dataclass(frozen=True)
class Uninspected:
    """Hosts outside billet's groups, which are not given up."""

    # Their variables cannot be loaded, so Ansible can run no task on them.
    unloadable: list[str]
    # Their billet_config cannot be computed, and they did not answer.
    unasked: list[str]

    def suspects(self, configured: Collection[str], comparison: Comparison) -> Uninspected:
        """Returns the hosts that stop the run. A readable source gives a node to the hosts in configured."""
        # A node's name need not be its host's name, so an admitted node can belong to any of the hosts.
        if comparison.unseen or comparison.failure:
            return self
        return Uninspected([host for host in self.unloadable if host in configured], [])

    def warnings(self) -> list[str]:
        warnings = []
        if self.unloadable:
            warnings.append(
                f"These hosts were not inspected, because their variables cannot be loaded {count(self.unloadable)} "
                f"If any of them is a node, pass its vault password or repair its variable files; {SHOW_ERROR}"
            )
        if self.unasked:
            warnings.append(
                "These hosts were not inspected, and their billet_config cannot be computed: "
                f"{', '.join(self.unasked)}. Add those that are nodes to the group linux or macos."
            )
        return warnings


def explain_refusal(suspects: Uninspected, configured: Collection[str], comparison: Comparison) -> list[str]:
    """Returns the sentences of the refusal, or no sentences if there are no suspects."""
    findings, remedies = [], []
    if suspects.unloadable:
        findings.append(f"These hosts may be nodes, but their variables cannot be loaded {count(suspects.unloadable)}")
        remedies.append(f"Pass the vault password, or repair the variable file; {SHOW_ERROR}")
    if suspects.unasked:
        findings.append(f"These hosts may be nodes, but could not be inspected {count(suspects.unasked)}")
        remedies.append("The report says why each host could not be inspected.")
    if not findings:
        return []
    remedies.append(
        "If a host is not a node, or you want to give its node up, add its inventory name to authority_abandoned_nodes."
    )
    if nodes := [host for host in suspects.unloadable if host in configured]:
        findings.append(f"billet_config has a node section, or cannot be computed, for {abbreviate(nodes)}.")
    if comparison.unseen:
        findings.append(f"{UNSEEN} {count(comparison.unseen)}")
        remedies.append(comparison.clear_advice(comparison.unseen))
    if comparison.failure:
        findings.append(f"{UNREAD}, so billet may have admitted any of these hosts.")
    return findings + remedies


def count(names: Sequence[str]) -> str:
    return f"({len(names)}): {abbreviate(names)}."
