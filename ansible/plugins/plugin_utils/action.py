"""What this collection's action plugins share."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import cached_property, reduce
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.vars import combine_vars

from ..module_utils.errors import Refusal, Result
from .inventory import is_set
from .variable_sources import Source, SourceReader, Sources
from .variables import Unloadable, Variables


def describe_failure(result: Result) -> str:
    """If a module could not start, as when sudo fails, the reason is in its output and not in msg."""
    output = " ".join(str(result.get(stream) or "") for stream in ("module_stdout", "module_stderr"))
    return output.strip() or str(result.get("msg", "The task failed."))


class Action(ActionBase):
    """An action that changes nothing, and so also runs in check mode."""

    # Accompanies each refusal's message.
    refusal_advice = "Nothing was changed."

    def run(self, tmp: None = None, task_vars: Mapping[str, Any] | None = None) -> Result:
        super().run(tmp, task_vars)
        self.variables = task_vars or {}
        self.host = Variables(self.variables, self._templar)
        try:
            return {"changed": False, **self.perform(**self._task.args)}
        except Refusal as refusal:
            # A message of several lines can end with a command, and a shell would take the advice for arguments.
            # A line break would not separate the two in Ansible's JSON output, so the advice goes first.
            texts = (self.refusal_advice, refusal) if "\n" in str(refusal) else (refusal, self.refusal_advice)
            return {"failed": True, "msg": " ".join(map(str, texts))}

    def perform(self, *_: Any, **arguments: Any) -> Result:
        """Takes the task's arguments. Returns the task's result, or raises Refusal."""
        raise NotImplementedError

    def run_module(self, name: str, **arguments: object) -> Result:
        """Runs one of this collection's modules on the host, and refuses its failure."""
        result: Result = self._execute_module(f"billetdev.authority.{name}", arguments, task_vars=self.variables)
        if result.get("failed"):
            raise Refusal(describe_failure(result))
        return result

    def host_variable(self, host: str, name: str) -> Any:
        """Returns a variable of any host, or None."""
        return self.variables["hostvars"][host].get(name)

    def other_host(self, host: str) -> Variables:
        try:
            values = self.variables["hostvars"].raw_get(host)
        except AnsibleError as error:
            # Ansible's error can quote the file's content.
            raise Unloadable(f"The variables of {host} cannot be loaded.") from error
        return self.with_templar(values)

    def has_pool(self, controller: str) -> bool:
        """Returns whether the inventory or the controller's own billet.yaml sets server.pool."""
        # billet.yaml is checked too, so an encrypted value in the inventory need not stop the run.
        with suppress(AnsibleError):
            if is_set(self.other_host(controller), "server", "pool"):
                return True
        return any(
            (self.host_variable(controller, name) or {}).get("has_pool")
            for name in ("_authority_controller", "_authority_node")
        )

    def readable_configs(self, sources: Sources, chosen: Iterable[Source]) -> list[Variables]:
        """Returns one set of variables for each billet_config that the chosen sources define.

        Each set holds all of the host's readable variables, because a billet_config can refer to any of them.
        """
        merged = reduce(combine_vars, sources.shared + sources.own, {"groups": self.variables["groups"]})
        configs = [source["billet_config"] for source in chosen if "billet_config" in source]
        return [self.with_templar({**merged, "billet_config": config}) for config in configs]

    @cached_property
    def source_reader(self) -> SourceReader:
        inventories = self.variables["ansible_inventory_sources"]
        return SourceReader(self._task.get_variable_manager(), self._loader, inventories)

    def with_templar(self, values: Mapping[str, Any]) -> Variables:
        return Variables(values, self._templar.copy_with_new_env(available_variables=values))


class Check(Action):
    """An action that contacts no host. Its result has passed, which the changing tasks require."""

    _requires_connection = False

    def run(self, tmp: None = None, task_vars: Mapping[str, Any] | None = None) -> Result:
        result = super().run(tmp, task_vars)
        return {**result, "passed": not result.get("failed")}
