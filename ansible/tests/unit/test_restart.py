"""The module restart, with a systemd whose answers depend on the time."""

import time
from pathlib import Path

import pytest
import yaml
from ansible.template import Templar, trust_as_template

from plugins.module_utils.errors import Refusal
from plugins.modules.restart import restart

pytestmark = pytest.mark.usefixtures("clock")

# ActiveState, SubState, MainPID and NRestarts.
FIRST, SECOND = "active running 1 0", "active running 2 0"
STOPPED, FAILED = "inactive dead 0 0", "failed failed 0 0"
WAITING, STARTING = "activating auto-restart 0 0", "activating start 2 0"


def default_seconds():
    settings = yaml.safe_load((Path(__file__).parents[2] / "playbooks/vars/settings.yml").read_text())[
        "_authority_unit"
    ]
    names = ("settle_seconds", "start_seconds")
    return {name: float(Templar().template(trust_as_template(settings[name]))) for name in names}


class Host:
    """before and after map seconds to the unit's state from then on, before and after the restart command."""

    def __init__(self, before, after=None, status=0):
        self.timeline, self.after, self.status, self.start = before, after, status, 0
        unit = {"name": "billet.service", **default_seconds()}
        self.params = {"host": "a", "unit": unit, "command": "", "failure_advice": "Not restarted: b."}

    def get_bin_path(self, name):
        return name

    def run_command(self, words, **_):
        if words[0] == "/bin/sh":
            assert self.after, "billet was restarted"
            self.timeline, self.start = self.after, time.monotonic()
            return self.status, "", "Job failed"
        state = self.timeline[max(second for second in self.timeline if second <= time.monotonic() - self.start)]
        values = zip(("ActiveState", "SubState", "MainPID", "NRestarts"), state.split(), strict=True)
        return 0, "".join(f"{name}={value}\n" for name, value in values), ""


@pytest.mark.parametrize(
    ("before", "after", "state"),
    [
        (FIRST, {0: SECOND}, "running"),
        (FIRST, {0: FIRST, 1: "deactivating stop-sigterm 1 0", 5: STARTING, 30: SECOND}, "running"),
        ("active running 1 3", {0: SECOND}, "running"),
        (STOPPED, {0: STOPPED}, "stopped"),
    ],
)
def test_a_unit_that_comes_back_or_stays_stopped_passes(before, after, state):
    assert restart(Host({0: before}, after))["unit_state"] == state


FAILURES = {
    "exits at once": ({0: SECOND, 0.1: WAITING}, 0, "exited within .* Repair billet"),
    "gives up on GitHub": ({0: SECOND, 21: WAITING}, 0, "exited within .* Repair billet"),
    "gives up after the promoted standby has": ({0: SECOND, 45: WAITING}, 0, "exited within"),
    "is back between two looks": ({0: SECOND, 21: "active running 3 1"}, 0, "exited within .* Repair billet"),
    "is restarted by someone else": ({0: SECOND, 5: "active running 3 0"}, 0, "Another run may be active"),
    "command does nothing": ({0: FIRST}, 0, "still runs as the same process"),
    "command only stops": ({0: STOPPED}, 0, "did not come back"),
    "command is denied": ({0: FIRST}, 1, r"was not restarted: the command exited with status 1 \(Job failed\)"),
    "Type=notify fails": ({0: FAILED}, 1, "billet is down: .* Repair billet and start it"),
    "Type=notify waits to start again": ({0: WAITING}, 1, "billet is down"),
    "Type=notify starts again": ({0: "activating start 3 1"}, 1, "billet is down"),
    "command stops and then fails": ({0: STOPPED}, 1, "billet is down"),
    "command's own health check fails": ({0: SECOND}, 1, "runs as a new process, but the command exited"),
}


@pytest.mark.parametrize(("after", "status", "reason"), FAILURES.values(), ids=FAILURES)
def test_a_failed_restart_says_what_became_of_billet(after, status, reason):
    with pytest.raises(Refusal, match=reason) as refusal:
        restart(Host({0: FIRST}, after, status))
    assert "journalctl -u billet.service" in str(refusal.value)
    assert str(refusal.value).endswith("Not restarted: b.")


@pytest.mark.parametrize(
    ("before", "reason"),
    [
        ({0: FAILED}, "systemctl reset-failed"),
        ({0: WAITING}, "has failed or keeps restarting"),
        ({0: "activating start 9 7"}, "has failed or keeps restarting"),
        ({0: "active running 9 7", 21: WAITING}, "exited within"),
        ({0: STARTING}, "Wait until billet has started or stopped"),
        ({0: "deactivating stop-sigterm 1 7"}, "Wait until billet has started or stopped"),
    ],
)
def test_a_unit_that_is_neither_steady_nor_stopped_is_not_restarted(before, reason):
    with pytest.raises(Refusal, match=reason):
        restart(Host(before))
