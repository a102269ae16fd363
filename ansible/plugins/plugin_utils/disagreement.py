"""Words the refusal when the controllers, the store and authority_fingerprint do not agree.

A wrong input is more common than damage. If the copies point to one input, the refusal names that
input and advises no other playbook, because that playbook would act on the wrong deployment.
"""

from collections.abc import Sequence

from ..module_utils.errors import Refusal
from ..module_utils.host_command import lag_advice
from .controllers import Controller, copies

RUN_STATUS = "Run the status command on the controller that differs."


def refusal(rule: str, controllers: Sequence[Controller], fingerprint: str, remedy: str = RUN_STATUS) -> Refusal:
    """remedy is the advice for the case that no input is suspect."""
    findings = " ".join(f"{c.name} holds {c.local} and finds {c.published} in the store." for c in controllers)
    lag = next((lag_advice(c.store) for c in controllers if store_may_be_behind(c)), "")
    return Refusal(f"{rule} {findings} {lag}{suspect_input(controllers, fingerprint) or remedy}")


def store_may_be_behind(controller: Controller) -> bool:
    """A retired authority leaves no trace on a controller, so even an unknown authority may be an older version."""
    local, published = controller.local, controller.published
    has_rotated = published.previous == local.fingerprint
    has_retired = published.fingerprint == local.fingerprint and published.previous is None
    return not (published == local or has_rotated or has_retired)


def suspect_input(controllers: Sequence[Controller], fingerprint: str) -> str | None:
    """Returns the advice to check the input that is the odd one out, or None if all inputs fit one deployment."""
    unrelated = [c for c in controllers if c.local.fingerprints().isdisjoint(c.published.fingerprints())]
    if not unrelated:
        if any(fingerprint in copy.fingerprints() for copy in copies(controllers)):
            return None
        return (
            "authority_fingerprint matches no controller and not the store. Check that authority.json belongs to "
            "this deployment. If that file predates a rotation or an undo, move the pin in Terraform, run "
            '"terraform apply" and then "terraform output -json ansible_vars >authority.json". '
            "Without that output, edit authority.json instead."
        )
    names = ", ".join(c.name for c in unrelated)
    if all(fingerprint in c.published.fingerprints() for c in controllers):
        advice = (
            f"authority_fingerprint matches the store, but not {names}. Check that the inventory belongs to this "
            "deployment, and that authority_dir or billet_config names the right state directory."
        )
    elif all(fingerprint in c.local.fingerprints() for c in controllers):
        advice = (
            f"authority_fingerprint matches the controllers, but not the store of {names}. Check authority_store "
            "and authority_region."
        )
    else:
        advice = "Check that authority.json and the inventory belong to the same deployment."
    return f"{advice} If the inputs are right, run the status command on {names}."
