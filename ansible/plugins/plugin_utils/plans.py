"""Decides the steps of a rotation or a retirement.

Each step depends only on what the controllers and the store hold. A second run therefore continues
an interrupted run, and does not repeat a finished run.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TypedDict

from ..module_utils.unit import ABSENT
from .controllers import Controller, Copy, certificate_of, choose_active, copies
from .disagreement import RUN_STATUS, refusal

FINISH_ROTATION = "If a rotation was interrupted, run billetdev.authority.rotate again."


@dataclass(frozen=True)
class Plan:
    active: str
    # None if every copy has dropped the old authority.
    old: str | None
    # None until billet has rotated.
    new: str | None
    # The fingerprint and the PEM certificate of the authority that a restarted server presents.
    signer: str
    signer_certificate: str
    # For each controller, its steps, each with a sentence for check mode.
    steps: dict[str, dict[str, str]]


class Restart(TypedDict):
    """One round of tasks/restart.yml."""

    host: str
    role: str
    # The controllers that restart after this controller.
    later: list[str]
    failure_advice: str


class CheckedPlan(TypedDict):
    """The result of check_controllers, registered as _authority_plan. It begins with the fields of Plan."""

    active: str
    old: str | None
    new: str | None
    signer: str
    signer_certificate: str
    steps: dict[str, dict[str, str]]
    restarts: list[Restart]
    must_answer: bool
    # The warnings to repeat in the playbook's last message.
    reminders: list[str]


def plan_rotation(controllers: Sequence[Controller], old: str, named_active: set[str]) -> Plan:
    held = copies(controllers)
    if any(copy.previous and copy.fingerprint == old for copy in held):
        remedy = (
            "Run billetdev.authority.retire first, with ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true in the "
            "environment. To finish an interrupted rotation instead, set authority_fingerprint to the previous "
            "authority."
        )
        raise refusal(f"The rotation to {old} was not retired yet.", controllers, old, remedy)
    successors = held - {Copy(old, None)}
    if len(successors) > 1 or any(copy.previous != old for copy in successors):
        rule = f"Every controller and the store must hold {old}, or the same rotation away from that authority."
        raise refusal(rule, controllers, old)
    new = next((copy.fingerprint for copy in successors), None)
    due = [c.name for c in controllers if c.local.fingerprint == old or c.loaded_overlap != new]
    active = choose_active(controllers, named_active, due)

    def steps(controller: Controller) -> Iterator[tuple[str, str]]:
        rotates = new is None and controller.name == active
        # After a failover, the controller that rotated is no longer the active controller.
        holds_new = rotates or controller.local.fingerprint == new
        label = new or "a new authority"
        if rotates:
            yield "rotate", f"Would rotate away from {old}"
        if holds_new and controller.published.fingerprint == old:
            yield "publish", f"Would publish {label}"
        if not holds_new:
            yield "adopt", f"Would adopt {label}"
        if controller.name in due:
            yield "restart", "Would restart billet"

    # The old authority signs the server's certificate until the retirement.
    return Plan(active, old, new, old, certificate_of(controllers, old), {c.name: dict(steps(c)) for c in controllers})


def plan_retirement(controllers: Sequence[Controller], fingerprint: str, named_active: set[str]) -> Plan:
    held = copies(controllers)
    current, previous = {copy.fingerprint for copy in held}, {copy.previous for copy in held if copy.previous}
    if len(current) > 1 or len(previous) > 1:
        rule = "Every controller and the store must hold the same authority."
        raise refusal(rule, controllers, fingerprint, FINISH_ROTATION if is_unfinished_rotation(held) else RUN_STATUS)
    # Terraform outputs the old fingerprint until it has accepted the rotation.
    if previous and fingerprint not in current | previous:
        rule = f"authority_fingerprint is {fingerprint}, which is neither the new nor the previous authority."
        raise refusal(rule, controllers, fingerprint)
    new, old = current.pop(), next(iter(previous), None)
    due = [c.name for c in controllers if old or c.loaded_overlap is not None]
    active = choose_active(controllers, named_active, due)

    def steps(controller: Controller) -> Iterator[tuple[str, str]]:
        # A rotation by hand left no record, and the retirement removes every other sign that a
        # restart is due.
        if controller.name in due and controller.loaded_overlap is None:
            yield "record", "Would record that a restart is due"
        if controller.local.previous:
            yield "retire", f"Would retire {old}"
        if controller.published.previous and controller.name == active:
            yield "publish", "Would publish the retirement"
        if controller.name in due:
            yield "restart", "Would restart billet"

    return Plan(active, old, new, new, certificate_of(controllers, new), {c.name: dict(steps(c)) for c in controllers})


def is_unfinished_rotation(held: set[Copy]) -> bool:
    """Returns whether some copies hold one rotation, and all other copies the authority before that rotation."""
    return any(held == {copy, Copy(copy.previous, None)} for copy in held if copy.previous)


def must_answer(plan: Plan, controllers: Sequence[Controller]) -> bool:
    """Returns whether a controller must answer on its node port after each restart.

    If only restarts remain, an earlier run may have stopped at a server that died. Without a unit,
    that server looks like a server that was stopped on purpose, so silence must not pass.
    """
    only_restarts_remain = all(set(steps) <= {"restart"} for steps in plan.steps.values())
    unwatched = any(c.unit_state == ABSENT and c.listen for c in controllers)
    return any(c.presented for c in controllers) or (only_restarts_remain and unwatched)


def order_restarts(plan: Plan) -> list[Restart]:
    """The standby goes first, because a restart of the active controller can promote the standby."""
    hosts = [host for host, steps in plan.steps.items() if "restart" in steps]
    hosts.sort(key=lambda host: host == plan.active)
    restarts: list[Restart] = []
    for position, host in enumerate(hosts):
        later = hosts[position + 1 :]
        left_alone = f"Not restarted: {', '.join(later)}." if later else "No other restart was due."
        restarts.append(
            {
                "host": host,
                "role": "active controller" if host == plan.active else "standby",
                "later": later,
                "failure_advice": f"Then run this playbook again. {left_alone}",
            }
        )
    return restarts
