"""Kills ansible-playbook after the first change that has not ended an earlier run."""

import os
import signal

from ansible.executor.task_executor import TaskExecutor
from ansible.plugins.callback import CallbackBase

PLAYBOOK_PID = os.getpid()
original_run = TaskExecutor.run


# The worker that made the change kills the playbook. A callback would come too late, because the next
# host's worker can start before the callback runs. With one fork, that worker waits for this worker.
def run(self: TaskExecutor) -> object:
    result = original_run(self)
    if result.get("changed"):
        change = f"{self._host.name}: {self._task.name}\n"
        with open(os.environ["STEP_LOG"], "a+", encoding="utf-8") as log:
            log.seek(0)
            if change in log.readlines():
                return result
            log.write(change)
        os.kill(PLAYBOOK_PID, signal.SIGKILL)
        os.kill(os.getpid(), signal.SIGKILL)
    return result


TaskExecutor.run = run


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "interrupt"
