"""Logs each task that runs on a host, and makes the task in INJECTED_STEP fail on that host."""

import os
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleActionSkip, AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible.plugins.callback import CallbackBase

FAILURES = {"failed": AnsibleActionFail, "unreachable": AnsibleConnectionFailure, "skipped": AnsibleActionSkip}
original_run = ActionBase.run


# Every action starts with this call, also an action that needs no connection. The workers are
# forks, so they inherit the replacement.
def run(self: ActionBase, tmp: None = None, task_vars: Any = None) -> object:
    step = f"{task_vars['inventory_hostname']}: {self._task.name}"
    with open(os.environ["STEP_LOG"], "a", encoding="utf-8") as log:
        log.write(step + "\n")
    if step == os.environ["INJECTED_STEP"]:
        raise FAILURES[os.environ["INJECTED_FAILURE"]]("injected failure")
    return original_run(self, tmp, task_vars)


ActionBase.run = run


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "inject"
