"""Checks that the controllers and the store agree, and returns the plan of rotate or retire."""

from ansible.utils.display import Display

from ..module_utils.errors import Refusal, Result
from ..module_utils.manual import GUIDES
from ..plugin_utils.action import Check
from ..plugin_utils.controllers import Controller, require_a_server, require_distinct
from ..plugin_utils.listeners import require_signer
from ..plugin_utils.plans import CheckedPlan, Plan, must_answer, order_restarts, plan_retirement, plan_rotation

PLANNERS = {"rotate": plan_rotation, "retire": plan_retirement}


def begun_rotation_warnings(plan: Plan) -> list[str]:
    """An outdated authority_fingerprint looks like an interrupted run, but its user expects a new key."""
    warning = (
        f"The rotation to {plan.new} had already begun, so this run makes no new key. If {plan.new} has leaked, "
        f"replace that authority with these steps: {GUIDES}ca-rotation.md#rotate-quickly-after-a-leak"
    )
    return [warning] if plan.new else []


class ActionModule(Check):
    def perform(self, playbook: str, hosts: list[str], fingerprint: str) -> Result:
        excluded = [host for host in hosts if host not in self.variables["ansible_play_hosts_all"]]
        if excluded:
            raise Refusal(
                f"--limit excludes {', '.join(excluded)}. A controller that misses this step would disconnect nodes "
                "when it takes over. Remove --limit."
            )
        controllers = [
            Controller.from_result(host, self.host_variable(host, "_authority_controller")) for host in hosts
        ]
        require_distinct(controllers)
        require_a_server(controllers)
        plan = PLANNERS[playbook](controllers, fingerprint, self.named_active(hosts))
        restarts = order_restarts(plan)
        # A run without a restart checks nothing later, and would still report success.
        if not restarts:
            for controller in controllers:
                if controller.presented:
                    require_signer(controller, controller.presented, plan.signer, plan.signer_certificate)
        warnings = begun_rotation_warnings(plan) + self.pool_warnings(hosts) if playbook == "rotate" else []
        for warning in warnings:
            Display().warning(warning)
        checked = CheckedPlan(
            active=plan.active,
            old=plan.old,
            new=plan.new,
            signer=plan.signer,
            signer_certificate=plan.signer_certificate,
            steps=plan.steps,
            restarts=restarts,
            must_answer=must_answer(plan, controllers),
            reminders=[f"Warning: {warning}" for warning in warnings],
        )
        return dict(checked)

    def pool_warnings(self, controllers: list[str]) -> list[str]:
        pools = [host for host in controllers if self.has_pool(host)]
        warning = (
            f"server.pool is set on {', '.join(pools)}. The pool cannot add or replace a host until the retirement, "
            'because "billet join" fails during the overlap. Keep the overlap short: '
            f"{GUIDES}ca-rotation.md#adding-nodes-during-the-overlap"
        )
        return [warning] if pools else []

    def named_active(self, hosts: list[str]) -> set[str]:
        name = "authority_active_controller"
        # hostvars lacks the variables of import_playbook.
        values = [self.host.lookup(name), *(self.host_variable(host, name) for host in hosts)]
        return {str(value) for value in values if value}
