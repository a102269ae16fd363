"""Checks after a restart that a controller serves the nodes, with the right authority."""

from ..module_utils import unit
from ..module_utils.errors import Refusal, Result
from ..plugin_utils.action import Check
from ..plugin_utils.controllers import Controller
from ..plugin_utils.listeners import presented_certificate, require_signer
from ..plugin_utils.plans import CheckedPlan, Restart


class ActionModule(Check):
    def perform(self, plan: CheckedPlan, restart: Restart) -> Result:
        self.refusal_advice = restart["failure_advice"]
        controllers = {
            host: Controller.from_result(host, self.host_variable(host, "_authority_controller"))
            for host in plan["steps"]
        }
        restarted = controllers[restart["host"]]
        answers = {host: presented for host, c in controllers.items() if (presented := self.presented(c))}
        if plan["must_answer"] and not answers:
            raise Refusal(
                f"No controller answers on {restarted.listen} after the restart of {restarted.name}. Read billet's "
                f'log there with "{unit.journal_command(restarted.unit_name)}". Repair billet and start it.'
            )
        # billet issues itself a certificate at each start, and keeps that certificate until the next start.
        others = {c.presented for c in controllers.values() if c is not restarted}
        if restarted.presented in set(answers.values()) - others:
            raise Refusal(
                f"billet on {restarted.name} still presents the same certificate, so it was not restarted. Check "
                "authority_service_unit and authority_restart_command."
            )
        not_restarted = {controllers[host].presented for host in restart["later"]}
        for host, presented in answers.items():
            if presented not in not_restarted:
                require_signer(controllers[host], presented, plan["signer"], plan["signer_certificate"])

        findings = {
            unit.RUNNING: f"{restarted.unit_name} stayed up",
            unit.STOPPED: f"{restarted.unit_name} was stopped and stays stopped",
            unit.ABSENT: f"there is no {restarted.unit_name} to watch",
        }
        finding = findings[self.host_variable(restarted.name, "_authority_restarted")["unit_state"]]
        serving = f"Answering on the node port: {', '.join(answers)}." if answers else "No node port was checked."
        return {"summary": f"On the {restart['role']} {restarted.name}, {finding}. {serving}"}

    def presented(self, controller: Controller) -> str | None:
        first, late = (
            self.host_variable(controller.name, name) for name in ("_authority_probe", "_authority_late_probe")
        )
        return presented_certificate(first if late.get("skipped") else late, controller.name, controller.unit_name)
