"""Finds the authority that signed the certificate of each node on a host."""

from cryptography.x509.oid import NameOID

from ..module_utils.errors import Result
from ..plugin_utils.certificates import find_signer, subject_values
from ..plugin_utils.config import NodeTLS, parse_config
from ..plugin_utils.renewal import Progress, State, parse_files
from . import node_info


class ActionModule(node_info.NodeAction):
    def perform(
        self, deployment: str, config: str, binary: str, node_groups: list[str], abandoned: list[str]
    ) -> Result:
        """A node whose signer is known has the state READY, whichever authority that is."""
        if self.variables["inventory_hostname"] in abandoned:
            return Progress(State.GIVEN_UP).as_result()
        signers: dict[str, str] = {}

        def judge(tls: NodeTLS) -> Progress:
            files = self.read_files(tls)
            certificates = parse_files(files, (str(deployment),))
            if isinstance(certificates, Progress):
                return certificates
            leaf, bundle = certificates
            signers[files.path] = find_signer(leaf, bundle)
            state = State.READY if signers[files.path] else State.NO_SIGNER
            return Progress(state, read=(files.path,), names=subject_values(leaf, NameOID.COMMON_NAME))

        host = self.read_host(config, binary)
        progress = self.inspect(host, node_groups, judge)
        configs = filter(None, (parse_config(file.text) for file in host.files))
        return {
            **progress.as_result(),
            "signers": sorted({signers[path] for path in progress.read if path in signers}),
            "has_pool": any(config.server and config.server.has_pool for config in configs),
        }
