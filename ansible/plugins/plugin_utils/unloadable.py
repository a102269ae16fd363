"""Decides whether retire may skip the hosts whose variables cannot be loaded.

Ansible can run no task on such a host, so the host is skipped only if nothing suggests that it is a node.
"""

from collections.abc import Collection, Sequence

from .admissions import UNREAD, UNSEEN, Comparison
from .renewal import abbreviate

REMEDY = (
    'Pass the vault password, or repair the variable file; "ansible-inventory -i INVENTORY --host NAME" shows the '
    "error. If a host is not a node, or you want to give its node up, add its inventory name to "
    "authority_abandoned_nodes."
)


def explain_refusal(
    hosts: Sequence[str], configured: Collection[str], comparison: Comparison, accounted: Collection[str]
) -> list[str]:
    """Returns the sentences of the refusal, or no sentences if the hosts may be skipped.

    configured holds the hosts to which a readable source gives a node, or may give a node. accounted holds
    the names of the nodes that are known to belong to other hosts.
    """
    nodes = [host for host in hosts if host in configured]
    unseen = [name for name in comparison.unseen if name not in accounted]
    # A node's name need not be its host's name, so an admitted node can belong to any of the hosts.
    suspects = hosts if unseen or comparison.failure else nodes
    if not suspects:
        return []
    sentences = [
        f"These hosts may be nodes, but their variables cannot be loaded ({len(suspects)}): {abbreviate(suspects)}."
    ]
    if nodes:
        sentences.append(f"billet_config has a node section, or cannot be computed, for {abbreviate(nodes)}.")
    if unseen:
        sentences.append(f"{UNSEEN} ({len(unseen)}): {abbreviate(unseen)}.")
    if comparison.failure:
        sentences.append(f"{UNREAD}, so billet may have admitted any of these hosts.")
    return [*sentences, REMEDY, comparison.clear_advice(unseen)] if unseen else [*sentences, REMEDY]
