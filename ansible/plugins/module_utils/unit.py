"""Reads and watches billet's systemd unit."""

import os
import shlex
import time
from typing import NamedTuple

from ansible.module_utils.basic import AnsibleModule

from .errors import Refusal

RUNNING = "running"
STOPPED = "stopped"
# Starting or stopping. A stop waits for running jobs.
CHANGING = "changing"
# Failed, or waiting for systemd to restart the server after a failure.
BROKEN = "broken"
# The host has no such unit, or no systemd.
ABSENT = "absent"

POLL_SECONDS = 0.25


class Snapshot(NamedTuple):
    state: str
    # systemd's own words for the state.
    description: str
    pid: int
    # How often systemd has restarted the server after a failure.
    restarts: int


NO_UNIT = Snapshot(ABSENT, "not installed", pid=0, restarts=0)

UNIT_ARGUMENT = {
    "type": "dict",
    "required": True,
    "options": {
        "name": {"type": "str", "required": True},
        "settle_seconds": {"type": "float", "required": True},
        "start_seconds": {"type": "float", "required": True},
    },
}


def journal_command(unit: str) -> str:
    return f"journalctl -u {shlex.quote(unit)} -n 50"


class Unit:
    """The unit that the module's unit argument names."""

    def __init__(self, module: AnsibleModule, host: str) -> None:
        self.module = module
        self.host = host
        self.name: str = module.params["unit"]["name"]
        self.settle_seconds: float = module.params["unit"]["settle_seconds"]
        self.start_seconds: float = module.params["unit"]["start_seconds"]

    def read(self) -> Snapshot:
        systemctl = self.module.get_bin_path("systemctl")
        status, stdout, stderr = 1, "", "systemctl is not on PATH."
        if systemctl:
            status, stdout, stderr = self.module.run_command(
                [systemctl, "show", "--property=LoadState,ActiveState,SubState,MainPID,NRestarts", "--", self.name],
                expand_user_and_vars=False,
            )
        # This directory is how sd_booted(3) tells whether systemd runs.
        if status != 0 and not os.path.isdir("/run/systemd/system"):
            return NO_UNIT
        values = dict(line.split("=", 1) for line in stdout.splitlines() if "=" in line)
        if status != 0 or "ActiveState" not in values:
            raise Refusal(f"Cannot read the state of {self.name} on {self.host}: {stderr.strip()}")
        active, detail = values["ActiveState"], values.get("SubState", "")
        if active == "inactive":
            state = ABSENT if values.get("LoadState") == "not-found" else STOPPED
        elif active == "failed" or detail.startswith("auto-restart"):
            state = BROKEN
        else:
            state = RUNNING if active == "active" else CHANGING
        return Snapshot(state, f"{active} ({detail})", int(values.get("MainPID", 0)), int(values.get("NRestarts", 0)))

    def read_healthy(self) -> Snapshot:
        """Returns a unit that runs, is stopped or is absent, and refuses any other unit."""
        now = self.read()
        # A unit that keeps restarting is active for a moment in each round.
        if now.state == RUNNING and now.restarts > 0:
            self.require_steady(now)
        # With Type=notify, such a unit spends most of each round starting.
        if now.state == BROKEN or (now.description.startswith("activating") and now.restarts > 0):
            unit = shlex.quote(self.name)
            raise self.refusal(
                f"has failed or keeps restarting: it is {now.description}",
                f'Repair billet and start it. To keep it stopped instead, run "systemctl stop {unit}" and, if the '
                f'unit is still failed, "systemctl reset-failed {unit}".',
            )
        if now.state == CHANGING:
            raise self.refusal(f"is {now.description}", "Wait until billet has started or stopped.")
        return now

    def require_restarted(self, before: Snapshot) -> Snapshot:
        """Returns the unit after a restart command. A unit that ran must run as a new process."""
        deadline = time.monotonic() + self.start_seconds
        while True:
            now = self.read()
            if now.state == RUNNING and now.pid != before.pid:
                self.require_steady(now)
                return now
            if now.state in (STOPPED, ABSENT) and before.state != RUNNING:
                return now
            if now.state == BROKEN or time.monotonic() >= deadline:
                break
            time.sleep(POLL_SECONDS)
        if now.state == RUNNING:
            raise self.refusal("still runs as the same process", "Check authority_restart_command.")
        raise self.refusal(f"did not come back: it is {now.description}", "Repair billet and start it.")

    def require_steady(self, started: Snapshot) -> None:
        """A start succeeds even if the server exits later, as it does when it gives up on GitHub."""
        deadline = time.monotonic() + self.settle_seconds
        while True:
            time.sleep(min(POLL_SECONDS, self.settle_seconds))
            now = self.read()
            if now.state != RUNNING or now.pid != started.pid:
                crashed = now.state == BROKEN or now.restarts > started.restarts
                raise self.refusal(
                    f"exited within {self.settle_seconds:g} seconds, and is now {now.description}",
                    "Repair billet and start it." if crashed else "Another run may be active.",
                )
            if time.monotonic() >= deadline:
                return

    def explain_failed_restart(self, before: Snapshot, failure: str) -> Refusal:
        """With Type=notify, the restart command fails after the old server has stopped."""
        now = self.read()
        if now.state == ABSENT:
            return self.refusal(f"does not exist, and billet may be down: {failure}", "Check that billet runs.")
        if (now.state, now.pid) == (before.state, before.pid):
            return self.refusal(f"was not restarted: {failure}", "Repair billet or authority_restart_command.")
        if now.state == RUNNING:
            return self.refusal(f"runs as a new process, but {failure}", "Repair billet or authority_restart_command.")
        return self.refusal(f"is {now.description}, so billet is down: {failure}", "Repair billet and start it.")

    def refusal(self, finding: str, remedy: str) -> Refusal:
        return Refusal(
            f'{self.name} on {self.host} {finding}. Read its log there with "{journal_command(self.name)}". {remedy}'
        )
