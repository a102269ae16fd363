"""The error that ends a task, on a host and on the control node."""

from typing import Any, Callable, Dict

from ansible.module_utils.basic import AnsibleModule

# A task's result or a command's report, as decoded from JSON.
Result = Dict[str, Any]


class Refusal(Exception):
    """A check did not pass or could not run. The message names the cause and the remedy."""


def run_module(module: AnsibleModule, action: Callable[[AnsibleModule], Result]) -> None:
    """Ends the module with the result of action(module), or with the action's refusal."""
    try:
        module.exit_json(**action(module))
    except Refusal as refusal:
        module.fail_json(msg=str(refusal))
    except OSError as error:
        module.fail_json(msg=f"Cannot use {error.filename or 'a file'}: {error.strerror}.")
