"""Checks the variables that a playbook reads on a controller, and returns the state directory."""

from ..module_utils.errors import Refusal, Result
from ..plugin_utils.action import Check
from ..plugin_utils.variables import Unresolved

REQUIRED = ("authority_deployment", "authority_store", "authority_fingerprint")
ALWAYS_READ = (
    "authority_binary",
    "authority_environment",
    "authority_region",
    "billet_service_group",
    "billet_service_user",
)
READ_FOR_RESTARTS = (
    "authority_active_controller",
    "authority_billet_binary",
    "authority_billet_config",
    "authority_kms_key_id",
    "authority_restart_command",
    "authority_service_unit",
    "authority_settle_seconds",
    "authority_start_seconds",
)
OPTIONAL = {
    "adopt": (*ALWAYS_READ, "authority_binary_dir", "billet_ledger_volume_id", "billet_service_home"),
    "status": (
        *ALWAYS_READ,
        "authority_abandoned_nodes",
        "authority_billet_binary",
        "authority_billet_config",
        "authority_service_unit",
    ),
    "rotate": (*ALWAYS_READ, *READ_FOR_RESTARTS),
    "retire": (*ALWAYS_READ, *READ_FOR_RESTARTS, "authority_abandoned_nodes"),
}
DEPLOYMENT_LENGTH = 32
STATE_DIR_VARIABLES = ("authority_dir", "billet_config.server.identity_dir", "billet_config.server.state_dir")
DEFAULT_STATE_DIR = "/var/lib/billet/server"


class ActionModule(Check):
    def perform(self, playbook: str) -> Result:
        # The playbooks would use the default in place of a value that refers to an undefined variable.
        values = {name: self.host.resolve(self.variables.get(name), name) for name in REQUIRED + OPTIONAL[playbook]}
        # status must work after the state and authority.json are lost.
        for name in REQUIRED[:2] if playbook == "status" else REQUIRED:
            if values[name] is None or not str(values[name]).strip():
                raise Refusal(
                    f'{name} is not set. Run "terraform output -json ansible_vars >authority.json" and pass '
                    '"-e @authority.json".'
                )
        deployment = values["authority_deployment"]
        if isinstance(deployment, int | float) and len(str(deployment)) != DEPLOYMENT_LENGTH:
            raise Refusal(
                f"authority_deployment must be {DEPLOYMENT_LENGTH} hexadecimal characters, and YAML has read it as "
                "a number. Quote the deployment ID."
            )
        name, state_dir = self.find_state_dir()
        # Ansible's file module expands such a path, and the other steps would create it as it is written.
        if playbook == "adopt" and state_dir.startswith(("~", "$")):
            raise Refusal(f'{name} begins with "{state_dir[0]}", which is not expanded. Give an absolute path.')
        return {"state_dir": state_dir}

    def find_state_dir(self) -> tuple[str, str]:
        """Returns the variable that names the state directory, and the directory.

        If the authority went to the wrong directory, billet would mint its own in the real directory.
        """
        try:
            for name in STATE_DIR_VARIABLES:
                if state_dir := self.host.text(*name.split(".")):
                    return name, state_dir
        except Unresolved as error:
            raise Refusal(f"{error} Define that variable, or set authority_dir to the state directory.") from error
        return "", DEFAULT_STATE_DIR
