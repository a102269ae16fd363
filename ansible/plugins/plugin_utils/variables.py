"""Reads one host's variables, and computes no more of them than is needed."""

import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import reduce
from typing import Any

from ansible import template
from ansible.errors import AnsibleError

from ..module_utils.errors import Refusal

# From 2.19 on, ansible-core computes only the templates that are marked as trusted.
trust = getattr(template, "trust_as_template", str)


class Unresolved(Refusal):
    """A variable is set, but its value cannot be computed."""


class Unloadable(Refusal):
    """A file with a host's variables cannot be loaded, such as a vault without its password."""


@dataclass(frozen=True)
class Variables:
    # The variables as the inventory gives them, with their templates.
    values: Mapping[str, Any]
    templar: template.Templar

    def lookup(self, variable: str, *keys: str) -> object:
        """Returns the value at a path such as ("billet_config", "node"), or None.

        The default filter would take a value that uses an undefined variable for a missing value.
        Only the values along the path are computed, so a fact elsewhere in the variable does no harm.
        For the same reason, a section may be returned empty.
        """
        name = ".".join((variable, *keys))
        value, remaining = self.values.get(variable), list(keys)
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
            return self.templar.template(value)
        except AnsibleError as error:
            # The whole error can quote the variable's content.
            undefined = re.search(r"'\w+' is undefined|no attribute '\w+'", str(error))
            reason = undefined.group() if undefined else "its template has an error"
            raise Unresolved(f"{name} cannot be computed: {reason}.") from error
