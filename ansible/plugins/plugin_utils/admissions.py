"""Compares the nodes that showed a certificate with the nodes that the controllers have admitted.

A difference alone is only a warning, because a controller's list also holds machines that are long gone.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ..module_utils.errors import Result
from .action import describe_failure
from .renewal import SHOWN_NAMES, shorten

UNSEEN = "billet has admitted nodes for which no host showed a certificate"
UNREAD = "The list of admitted nodes could not be read"
CLEAR_ADVICE = (
    'To clear the entry of a machine that is gone, run "billet nodes deny NAME --fingerprint FINGERPRINT" as '
    'billet\'s user on a controller; "billet nodes pending --all" shows the fingerprint.'
)
LIST_ADVICE = (
    'Compare the inventory with "billet nodes pending --all", run as billet\'s user on a controller. With PostgreSQL, '
    "that command needs the DSN in /etc/billet/server.env, which retire does not load: see "
    '"Load the PostgreSQL DSN" in the provider\'s guide "Later billet".'
)


@dataclass(frozen=True)
class Comparison:
    # The admitted nodes for which no host showed a certificate.
    unseen: list[str]
    # Why a list could not be read, or empty.
    failure: str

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
                "Add those of these nodes that still exist, unless the inventory has them under another name: "
                f"{', '.join(missing)}."
            )
        return self.describe(" ".join(sentences))

    def reminders(self) -> list[str]:
        """Returns the warnings for the message after the retirement."""
        return self.describe("Each of them that had not renewed is now cut off, and needs a new certificate.")

    def describe(self, consequence: str) -> list[str]:
        lines = []
        if self.unseen:
            lines.append(f"{UNSEEN} ({len(self.unseen)}): {', '.join(self.unseen)}. {consequence} {CLEAR_ADVICE}")
        if self.failure:
            lines.append(f"{UNREAD} ({self.failure}), so a node outside the inventory goes unnoticed. {LIST_ADVICE}")
        return lines


def compare(lists: Mapping[str, Result], shown: Collection[str]) -> Comparison:
    """lists holds the result of admission_info for each controller on which billet runs."""
    admitted = {name for result in lists.values() for name in result.get("admitted", [])}
    failures = [f"{host}: {shorten(describe_failure(r))}" for host, r in lists.items() if "admitted" not in r]
    return Comparison(
        unseen=sorted(admitted.difference(shown)),
        failure="; ".join(failures) if lists else "billet runs on no controller",
    )


def abbreviate(names: Sequence[str]) -> str:
    more = f" and {len(names) - SHOWN_NAMES} more" if len(names) > SHOWN_NAMES else ""
    return ", ".join(names[:SHOWN_NAMES]) + more
