"""Compares the nodes that showed a certificate with the nodes that the controllers have admitted.

A difference alone is only a warning, because a controller's list also holds revoked nodes and machines that are gone.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ..module_utils.errors import Result
from ..module_utils.manual import GUIDES
from .action import describe_failure
from .renewal import abbreviate, shorten

UNSEEN = "billet has admitted nodes for which no host showed a certificate"
UNREAD = "The list of admitted nodes could not be read"


@dataclass(frozen=True)
class Installation:
    """How to run billet on a controller."""

    host: str
    user: str
    binary: str
    config: str

    def command(self, *arguments: str) -> str:
        """Without --config, billet looks in ~/.config. As root, billet can leave files that the server cannot open."""
        return shlex.join(["sudo", "-u", self.user, self.binary, *arguments, "--config", self.config])

    def list_advice(self) -> str:
        pending = self.command("nodes", "pending", "--all")
        return (
            f'Run "{pending}" on {self.host}, and compare the list with the inventory. With PostgreSQL, that command '
            "needs the DSN in /etc/billet/server.env, which the playbook does not load: "
            f"{GUIDES}controllers.md#load-the-postgresql-dsn"
        )


@dataclass(frozen=True)
class Comparison:
    # The admitted nodes for which no host showed a certificate.
    unseen: list[str]
    # The nodes that showed a certificate, and that have no row in any list. billet adds a row for each
    # node that it certifies and deletes no row, so such a node shows that the ledger has lost rows.
    unlisted: list[str]
    # A controller that lists each admitted node. With SQLite, each controller has its own list.
    admitted_by: Mapping[str, str]
    # Why a list could not be read, or empty.
    failure: str
    # The controller on which to read the list by hand after a failure.
    unread: Installation

    def accounts_for_every_node(self) -> bool:
        """Returns whether the lists show that no node runs on a host that was not inspected."""
        return not (self.unseen or self.unlisted or self.failure)

    def caveats(self) -> list[str]:
        """Returns the sentences that qualify the count of ready nodes."""
        sentences = [f"{UNSEEN} ({len(self.unseen)}): {abbreviate(self.unseen)}."] if self.unseen else []
        return [*sentences, f"{UNREAD}."] if self.failure else sentences

    def warnings(self, reported: Collection[str], listed: Collection[str]) -> list[str]:
        """reported holds the names of the hosts that the report covers, and listed those of the whole inventory."""
        sentences = ["The retirement cuts off each of them that has not renewed."]
        if passed_over := [name for name in self.unseen if name in listed and name not in reported]:
            sentences.append(
                f"In the inventory, but not inspected: {', '.join(passed_over)}. Only the groups linux and macos, "
                "and hosts with billet_config.node, are inspected."
            )
        if missing := [name for name in self.unseen if name not in listed and name not in reported]:
            sentences.append(
                "Add those of these nodes that still exist and are not revoked, unless the inventory has them under "
                f"another name: {', '.join(missing)}."
            )
        return self.describe(" ".join(sentences))

    def reminders(self) -> list[str]:
        """Returns the warnings for the message after the retirement."""
        return self.describe(
            "Each of them that had not renewed is now cut off, and needs a new certificate unless it is revoked."
        )

    def describe(self, consequence: str) -> list[str]:
        lines = []
        if self.unseen:
            advice = self.clear_advice(self.unseen)
            lines.append(f"{UNSEEN} ({len(self.unseen)}): {', '.join(self.unseen)}. {consequence} {advice}")
        if self.failure:
            advice = self.unread.list_advice()
            lines.append(f"{UNREAD} ({self.failure}), so a node outside the inventory goes unnoticed. {advice}")
        return lines

    def clear_advice(self, nodes: Sequence[str]) -> str:
        controllers = " and ".join(dict.fromkeys(self.admitted_by[node] for node in nodes))
        return (
            "billet also lists a revoked node as approved, and a new certificate would let that node connect again. "
            f"If a machine is gone or must stay revoked, revoke its node on {controllers}. Then clear the node's "
            "entry there, unless a replacement uses the name. "
            f"Steps: {GUIDES}ca-rotation.md#if-retire-warns-about-admitted-nodes"
        )


def compare(
    results: Mapping[Installation, Result | None],
    shown: Collection[str],
    without_list: str = "billet runs on no controller",
) -> Comparison:
    """results holds the result of admission_info for each controller. The advice prefers an earlier controller.

    without_list is the reason to report if every controller skipped admission_info.
    """
    lists = {billet: result for billet, result in results.items() if result and not result.get("skipped")}
    admitted_by = {name: billet.host for billet in reversed(lists) for name in lists[billet].get("admitted", [])}
    failed = [billet for billet, result in lists.items() if "admitted" not in result]
    failures = [f"{billet.host}: {shorten(describe_failure(lists[billet]))}" for billet in failed]
    failure = "; ".join(failures) if lists else without_list
    # "billet nodes deny" revokes no certificate, so a working node can have a row that is not approved.
    unapproved = [name for result in lists.values() for name in result.get("unapproved", [])]
    return Comparison(
        unseen=sorted(set(admitted_by).difference(shown)),
        unlisted=[] if failure else sorted(set(shown).difference(admitted_by, unapproved)),
        admitted_by=admitted_by,
        failure=failure,
        unread=next(iter(failed or results)),
    )
