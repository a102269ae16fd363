"""Reads a controller and probes its node port."""

from typing import Any

from ansible.utils.display import Display

from ..module_utils.errors import Refusal, Result
from ..module_utils.unit import ABSENT
from ..plugin_utils.action import Action
from ..plugin_utils.config import parse_config
from ..plugin_utils.listeners import presented_certificate


class ActionModule(Action):
    def perform(self, restart_command: str | list[str], **arguments: Any) -> Result:
        """The other arguments are those of the module with the same name."""
        target = arguments["target"]
        host, unit = target["host"], arguments["unit"]["name"]
        result = self.run_module("controller_info", **arguments)
        if result["unit_state"] == ABSENT and not restart_command:
            raise Refusal(
                f"systemd has no unit {unit} on {host}, so billet could not be restarted. Set "
                "authority_service_unit or authority_restart_command."
            )
        config = parse_config(result.pop("config_text"))
        if config is None or config.server is None:
            raise Refusal(
                f"{arguments['config']} on {host} is not valid YAML with a server section. Repair the file, or set "
                "authority_billet_config to the server's configuration file."
            )
        server = config.server
        if self.is_different_authority(server.identity_dir, target["state_dir"]):
            raise Refusal(
                f"{arguments['config']} on {host} names {server.identity_dir}, whose ca directory is not the "
                f"inspected directory in {target['state_dir']}, so billet could change a different deployment's "
                "authority. Set authority_billet_config and authority_service_unit to this deployment's "
                "configuration file and unit. If both are right, correct authority_dir or billet_config."
            )
        result.update(unit_name=unit, store=target["store"], has_pool=server.has_pool, listen=None, presented=None)
        if server.serves_tls:
            probe = self.run_module("listener_info", listen=server.listen)
            result.update(listen=server.listen, presented=presented_certificate(probe, host, unit))
        if result["unit_state"] == ABSENT:
            Display().warning(
                f"systemd has no unit {unit} on {host}, so only the node port can show that billet is back after a "
                "restart. If billet runs under a different unit, set authority_service_unit."
            )
        return result

    def is_different_authority(self, configured: str, inspected: str) -> bool:
        """A relative or unset path depends on how billet starts, so only billet_ca's later check covers that path."""
        if configured == inspected or not configured.startswith("/"):
            return False
        return bool(self.run_module("ca_directory_info", configured=configured, inspected=inspected)["differs"])
