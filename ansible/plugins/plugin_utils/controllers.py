"""The controllers as controller_info found them, and the checks that rotate and retire share."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from ..module_utils import unit
from ..module_utils.errors import Refusal, Result


@dataclass(frozen=True)
class Copy:
    """One copy of the authority: a controller's files, or the store as a controller sees it."""

    fingerprint: str
    # None unless the copy is in an overlap.
    previous: str | None

    @classmethod
    def from_status(cls, side: Result) -> Copy:
        return cls(side["fingerprint"], side.get("previous_fingerprint"))

    def fingerprints(self) -> set[str]:
        return {self.fingerprint, self.previous or self.fingerprint}

    def __str__(self) -> str:
        return f"{self.fingerprint} with previous {self.previous}" if self.previous else self.fingerprint


@dataclass(frozen=True)
class Controller:
    name: str
    local: Copy
    published: Copy
    # The PEM certificates of the local copy, by fingerprint.
    certificates: dict[str, str]
    # The content of the file authority-overlap, or None.
    loaded_overlap: str | None
    unit_name: str
    unit_state: str
    # None if billet serves without TLS.
    listen: str | None
    # The PEM certificate on the node port, or None if nothing answered.
    presented: str | None
    # Identifies the machine and its state directory.
    identity: str
    # The value of authority_store.
    store: str

    @classmethod
    def from_result(cls, name: str, result: Result | None) -> Controller:
        if result is None:
            raise Refusal(f"The controller {name} has failed in an earlier play. Correct that failure.")
        if result.get("unreachable"):
            raise Refusal(
                f"The controller {name} is unreachable. A controller that misses this step would disconnect nodes "
                "when it takes over. Restore access, or remove a controller that is gone for good from the inventory."
            )
        if "local" not in result:
            raise Refusal(f"The controller {name} has failed the previous task. Correct that failure.")
        plain = ("certificates", "loaded_overlap", "unit_name", "unit_state", "listen", "presented", "identity")
        local, published = Copy.from_status(result["local"]), Copy.from_status(result["published"])
        return cls(name, local, published, store=result["store"], **{field: result[field] for field in plain})


def copies(controllers: Sequence[Controller]) -> set[Copy]:
    return {copy for c in controllers for copy in (c.local, c.published)}


def certificate_of(controllers: Sequence[Controller], fingerprint: str) -> str:
    return next(c.certificates[fingerprint] for c in controllers if fingerprint in c.certificates)


def require_distinct(controllers: Sequence[Controller]) -> None:
    """If two names lead to one controller, the controller that the second name meant keeps the old authority."""
    names: dict[str, str] = {}
    for controller in controllers:
        first = names.setdefault(controller.identity, controller.name)
        if first != controller.name:
            raise Refusal(
                f"The controllers {first} and {controller.name} are the same machine and state directory. Give each "
                "controller its own fixed address in ansible_host, or remove the second name from the inventory."
            )


def require_a_server(controllers: Sequence[Controller]) -> None:
    """A standby takes over when no other controller serves, so a running billet means an answer."""
    running = [c for c in controllers if c.unit_state == unit.RUNNING and c.listen]
    if running and not any(c.presented for c in controllers):
        first = running[0]
        raise Refusal(
            f"{first.unit_name} runs on {first.name}, but no controller answers on {first.listen}. Read its log "
            f'there with "{unit.journal_command(first.unit_name)}". Repair billet, or wait until it has started.'
        )


def choose_active(controllers: Sequence[Controller], named: set[str], due: Collection[str]) -> str:
    """Returns the name of the controller that serves the nodes, and so must restart last.

    named holds the values of authority_active_controller, and due the controllers that need a restart.
    """
    names = [c.name for c in controllers]
    answering = [c.name for c in controllers if c.presented]
    choices = f"Set authority_active_controller, for all controllers, to one of {', '.join(names)}."
    if len(named) > 1 or not named <= set(names):
        raise Refusal(f"authority_active_controller is {' and '.join(sorted(named))}. {choices}")
    name = next(iter(named), None)
    if len(answering) == 1:
        serving = answering[0]
        # The last restart of an interrupted run may have promoted the standby. The same command
        # must then finish, and the order no longer matters.
        if name not in (None, serving) and serving in due:
            raise Refusal(
                f"authority_active_controller is {name}, but {serving} serves the nodes, and would be restarted "
                f"first. Remove the variable, or set it to {serving}."
            )
        return serving
    if name is None and len(names) > 1:
        found = f"{' and '.join(answering)} all answer" if answering else "No controller answers with TLS"
        raise Refusal(f"{found} on the node port, so the controller that serves the nodes is unknown. {choices}")
    return name or names[0]
