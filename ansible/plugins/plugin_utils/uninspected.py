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
    """The hosts outside billet's groups that retire could not inspect, except those that the user has given up."""

    # The hosts whose variables cannot be loaded. Ansible can run no task on these hosts.
    unloadable: list[str]
    # The hosts that did not answer, and whose billet_config cannot be computed.
    unasked: list[str]

    def suspects(self, configured: Collection[str], comparison: Comparison) -> Suspects:
        """configured holds the unloadable hosts whose readable variables suggest a node."""
        configured = [host for host in self.unloadable if host in configured]
        if comparison.accounts_for_every_node():
            return Suspects(configured, [], configured, comparison)
        # A node's name need not be its host's name, so the missing node can be on any of the hosts.
        return Suspects(self.unloadable, self.unasked, configured, comparison)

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


@dataclass(frozen=True)
class Suspects:
    """The uninspected hosts that may be nodes and therefore stop the run, with the evidence."""

    unloadable: list[str]
    unasked: list[str]
    # The unloadable hosts whose readable variables suggest a node.
    configured: list[str]
    comparison: Comparison

    def explain_refusal(self) -> list[str]:
        """Returns the sentences of the refusal, or no sentences if there are no suspects."""
        findings, remedies = [], []
        if self.unloadable:
            findings.append(f"These hosts may be nodes, but their variables cannot be loaded {count(self.unloadable)}")
            remedies.append(f"Pass the vault password, or repair the variable file; {SHOW_ERROR}")
        if self.unasked:
            findings.append(f"These hosts may be nodes, but could not be inspected {count(self.unasked)}")
            remedies.append("The report says why each host could not be inspected.")
        if not findings:
            return []
        remedies.append(
            "If a host is not a node, or you want to give its node up, add its inventory name to "
            "authority_abandoned_nodes."
        )
        if self.configured:
            findings.append(
                f"billet_config has a node section, or cannot be computed, for {abbreviate(self.configured)}."
            )
        if unseen := self.comparison.unseen:
            findings.append(f"{UNSEEN} {count(unseen)}")
            remedies.append(self.comparison.clear_advice(unseen))
        if unlisted := self.comparison.unlisted:
            findings.append(
                f"billet's list of admitted nodes lacks nodes that retire inspected {count(unlisted)} The list is "
                "incomplete, as after a lost ledger, so billet may have admitted any of these hosts too."
            )
        if self.comparison.failure:
            findings.append(f"{UNREAD}, so billet may have admitted any of these hosts.")
        return findings + remedies


def count(names: Sequence[str]) -> str:
    return f"({len(names)}): {abbreviate(names)}."
