"""Finds the authority that signed the certificate of each node on a host."""

from cryptography.x509.oid import NameOID

from ..module_utils.errors import Result
from ..plugin_utils.certificates import find_signer, subject_values
from ..plugin_utils.config import NodeTLS, parse_config
from ..plugin_utils.renewal import NodeFiles, Progress, State, parse_files
from . import node_info


class ActionModule(node_info.NodeAction):
    def perform(
        self, deployment: str, config: str, binary: str, node_groups: list[str], abandoned: list[str]
    ) -> Result:
        """A node whose signer is known has the state READY, whichever authority that is."""
        if self.variables["inventory_hostname"] in abandoned:
            return Progress(State.GIVEN_UP).as_result()
        signers: dict[str, str] = {}
        parsed: list[NodeFiles] = []

        def judge(tls: NodeTLS) -> Progress:
            files = self.read_files(tls)
            certificates = parse_files(files, (str(deployment),))
            if isinstance(certificates, Progress):
                return certificates
            leaf, bundle = certificates
            parsed.append(files)
            read, names = (files.path,), subject_values(leaf, NameOID.COMMON_NAME)
            if not (signer := find_signer(leaf, bundle)):
                return Progress(State.NO_SIGNER, read=read, names=names)
            signers[files.path] = signer
            return Progress(State.READY, f"signed by {signer}", read, names)

        host = self.read_host(config, binary)
        progress = self.inspect(host, node_groups, judge)
        used = {path: signers[path] for path in progress.read if path in signers}
        # A stale file must not count as a node, or the file could bring a retired authority back.
        if len(set(used.values())) > 1 and not progress.running:
            detail = "; ".join(f"{path} is signed by {signer}" for path, signer in used.items())
            progress, used = Progress(State.CONFLICT, detail, names=progress.names), {}
        configs = filter(None, (parse_config(file.text) for file in host.files))
        return {
            **progress.as_result(),
            "signers": sorted(set(used.values())),
            "files": [
                {"path": files.path, "cert": files.cert, "ca": files.loadable_ca}
                for files in dict.fromkeys(parsed)
                if files.path in progress.read
            ],
            "has_pool": any(config.server and config.server.has_pool for config in configs),
        }
