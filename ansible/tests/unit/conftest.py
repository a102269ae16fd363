import os
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
import support
from ansible.errors import AnsibleParserError
from hosts import install_systemctl

from plugins.action import node_info
from plugins.module_utils import node_sources
from plugins.plugin_utils.action import Action
from plugins.plugin_utils.variable_sources import Sources


@pytest.fixture
def missing(request):
    """Ends a test whose prerequisite is missing, as programs.Missing does for the Go tests."""

    def end(prerequisite):
        reason = f"needs {prerequisite}"
        if os.environ.get("BILLET_TEST_REQUIRE_ALL"):
            pytest.fail(f"BILLET_TEST_REQUIRE_ALL is set, and this test {reason}")
        with open(os.environ.get("BILLET_TEST_SKIP_LOG") or os.devnull, "a") as log:
            log.write(f"{reason}\t{request.node.name}\n")
        pytest.skip(reason)

    return end


@pytest.fixture
def clock(monkeypatch):
    """Makes sleep advance the clock at once."""
    now = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    monkeypatch.setattr(time, "sleep", lambda seconds: now.append(now.pop() + seconds))


@pytest.fixture
def node_host(tmp_path, monkeypatch):
    """Makes the working directory a host that has no unit, and only the processes that a test adds."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(node_info, "LINUX_DIRECTORY", "linux")
    monkeypatch.setattr(node_info, "MACOS_DIRECTORY", "macos")
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    install_systemctl("")
    monkeypatch.setattr(node_sources, "PROC", "proc")
    Path("proc/self").mkdir(parents=True)


@pytest.fixture
def vaults(monkeypatch):
    """The variables of a host whose name begins with "vault" cannot be loaded, except source by source."""

    def load(hostvars, host):
        if host.startswith("vault"):
            raise AnsibleParserError("password: hunter2")
        return hostvars.get(host)

    def reader(action):
        def read(host):
            own = action.variables["hostvars"].get(host)
            return Sources(shared=[own.get("group_vars/all", {})], own=[own])

        return SimpleNamespace(read=read)

    monkeypatch.setattr(Action, "source_reader", property(reader))
    monkeypatch.setattr(support.HostVars, "raw_get", load)
    monkeypatch.setattr(support.HostVars, "__getitem__", load)
