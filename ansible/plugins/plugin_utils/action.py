"""What this collection's action plugins share."""

import re
from collections.abc import Mapping
from contextlib import suppress
from functools import reduce
from typing import Any

from ansible import template
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ..module_utils.errors import Refusal, Result

# From 2.19 on, ansible-core computes only the templates that are marked as trusted.
trust = getattr(template, "trust_as_template", str)


class Unresolved(Refusal):
    """A variable is set, but its value cannot be computed."""


def describe_failure(result: Result) -> str:
    """If a module could not start, as when sudo fails, the reason is in its output and not in msg."""
    output = " ".join(str(result.get(stream) or "") for stream in ("module_stdout", "module_stderr"))
    return output.strip() or str(result.get("msg", "The task failed."))


class Action(ActionBase):
    """An action that changes nothing, and so also runs in check mode."""

    # Follows each refusal's message.
    refusal_advice = "Nothing was changed."

    def run(self, tmp: None = None, task_vars: Mapping[str, Any] | None = None) -> Result:
        super().run(tmp, task_vars)
        self.variables = task_vars or {}
        try:
            return {"changed": False, **self.perform(**self._task.args)}
        except Refusal as refusal:
            return {"failed": True, "msg": f"{refusal} {self.refusal_advice}"}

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

    def lookup(self, variable: str, *keys: str) -> object:
        """Returns this host's value at a path such as ("billet_config", "node"), or None.

        The default filter would take a value that uses an undefined variable for a missing value.
        Only the values along the path are computed, so a fact elsewhere in the variable does no harm.
        For the same reason, a section may be returned empty.
        """
        name = ".".join((variable, *keys))
        value, remaining = self.variables.get(variable), list(keys)
        while remaining and isinstance(value, Mapping):
            value = value.get(remaining.pop(0))
        if isinstance(value, Mapping):
            return {}
        if not isinstance(value, str):
            return None if remaining else value
        if not remaining:
            with suppress(Unresolved):
                return self.resolve(value, name)
        # A template may compute a whole section. From 2.19 on, ansible-core computes only the parts
        # of that section that an expression uses.
        expression = reduce(lambda parent, key: f"({parent} or {{}}).get({key!r})", keys, variable)
        result = self.resolve(trust("{% set v = " + expression + " %}{{ {} if v is mapping else v or '' }}"), name)
        return None if result == "" else result

    def text(self, variable: str, *keys: str) -> str:
        """Is lookup for a scalar, which is not a str if it comes from a vault. A missing value is empty."""
        return str(self.lookup(variable, *keys) or "")

    def resolve(self, value: object, name: str) -> object:
        try:
            return self._templar.template(value)
        except AnsibleError as error:
            # The whole error can quote the variable's content.
            undefined = re.search(r"'\w+' is undefined|no attribute '\w+'", str(error))
            reason = undefined.group() if undefined else "its template has an error"
            raise Unresolved(f"{name} cannot be computed: {reason}.") from error


class Check(Action):
    """An action that contacts no host. Its result has passed, which the changing tasks require."""

    _requires_connection = False

    def run(self, tmp: None = None, task_vars: Mapping[str, Any] | None = None) -> Result:
        result = super().run(tmp, task_vars)
        return {**result, "passed": not result.get("failed")}
