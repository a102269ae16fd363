"""Finds the authority that signed the certificate of each node on a host."""

from datetime import datetime, timezone

from ..module_utils.errors import Result
from ..plugin_utils.config import NodeTLS, parse_config
from ..plugin_utils.node_files import judge_files
from ..plugin_utils.renewal import Progress, State
from . import node_info


class ActionModule(node_info.NodeAction):
    def perform(
        self, deployment: str, config: str, binary: str, node_groups: list[str], abandoned: list[str]
    ) -> Result:
        """A node whose signer is known has the state READY, whichever authority that is, even if it cannot start."""
        if self.variables["inventory_hostname"] in abandoned:
            return Progress(State.GIVEN_UP).as_result()
        signers: dict[str, str] = {}
        # What trust.read_nodes needs of each set of files. Configurations that name the same files show one node.
        shown: dict[tuple[str, ...], Result] = {}

        def judge(tls: NodeTLS) -> Progress:
            files = self.read_files(tls)
            node = judge_files(files, (str(deployment),), datetime.now(timezone.utc))
            if isinstance(node, Progress):
                return node
            entry: Result = {
                "path": files.cert_path,
                "cert": files.cert,
                "ca": files.ca,
                "loadable_ca": files.loadable_ca,
            }
            entry = shown.setdefault(tuple(entry.values()), entry)
            if not tls.spare:
                entry.setdefault("faults", {}).update({state.value: detail for state, detail in node.faults.items()})
                entry["key_unchecked"] = entry.get("key_unchecked") or files.key_unchecked
            if not node.signer:
                return Progress(State.NO_SIGNER, read=(files.cert_path,), names=node.names)
            signers[files.cert_path] = node.signer
            return Progress(State.READY, f"signed by {node.signer}", (files.cert_path,), node.names)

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
            "files": [entry for entry in shown.values() if entry["path"] in progress.read],
            "has_pool": any(config.server and config.server.has_pool for config in configs),
        }
