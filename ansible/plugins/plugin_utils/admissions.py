"""Compares the nodes that showed a certificate with the nodes that the controllers have admitted."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ..module_utils.errors import Result
from .action import describe_failure
from .renewal import shorten

COMMAND = '"billet nodes pending --all"'


def compare(lists: Mapping[str, Result], shown: Collection[str]) -> list[str]:
    """Returns warnings, because a list also holds machines that are long gone.

    lists holds the result of admission_info for each controller on which billet runs.
    """
    warnings = []
    admitted = {name for result in lists.values() for name in result.get("admitted", [])}
    if unseen := sorted(admitted.difference(shown)):
        warnings.append(
            f"billet has admitted nodes for which no host showed a certificate ({len(unseen)}): {', '.join(unseen)}. "
            "The retirement cuts off each of them that has not renewed. Add those that still exist to the inventory."
        )
    failures = [f"{host}: {shorten(describe_failure(r))}" for host, r in lists.items() if "admitted" not in r]
    if failures or not lists:
        warnings.append(
            f"The list of admitted nodes could not be read ({'; '.join(failures) or 'billet runs on no controller'}), "
            f"so a node outside the inventory would go unnoticed. Compare the inventory with {COMMAND}."
        )
    return warnings
