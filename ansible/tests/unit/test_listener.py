import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from plugins.modules import listener_info


@pytest.mark.usefixtures("clock")
@pytest.mark.parametrize(
    ("answers", "wait", "settle", "presented", "error"),
    [
        (["leaf"], 0, 0, "leaf", ""),
        ([None], 0, 60, None, ""),
        ([None, OSError("reset"), "leaf"], 60, 0, "leaf", ""),
        ([TimeoutError("timed out")], 0, 0, None, "Cannot tell whether billet answers"),
        (["leaf", "leaf"], 0, 60, "leaf", ""),
        (["leaf", None], 0, 60, "leaf", "exited within 60 seconds"),
        (["leaf", "leaf of the next start"], 0, 60, "leaf", "exited within 60 seconds"),
    ],
)
def test_the_probe_waits_for_a_server_and_watches_it(monkeypatch, answers, wait, settle, presented, error):
    remaining = iter(answers)

    def fetch(_):
        answer = next(remaining)
        if isinstance(answer, OSError):
            raise answer
        return answer

    monkeypatch.setattr(listener_info, "fetch_certificate", fetch)
    params = {"listen": ":7717", "wait_seconds": wait, "settle_seconds": settle}
    result = listener_info.probe(SimpleNamespace(params=params))
    assert result["presented"] == presented
    assert error in result["error"] if error else result["error"] is None


# The second address of each family is a floating address that this host holds.
OWN = ["127.0.0.1", "127.0.0.2", "::1", "192.0.2.1", "192.0.2.2", "2001:db8::1", "2001:db8::2"]
FOREIGN = ["192.0.2.3", "198.51.100.1", "2001:db8::3", "2001:db8:1::1"]
NAMESPACE = ["unshare", "--map-root-user", "--net", "sh", "-ec"]
NETWORK = """
ip link add here type veth peer name there
for link in lo here there; do ip link set $link up; done
for host in 1 2; do ip address add 192.0.2.$host/24 dev here; ip address add 2001:db8::$host/64 dev here nodad; done
for version in 4 6; do echo $0 >/proc/sys/net/ipv$version/ip_nonlocal_bind; done
exec "$@"
"""
PROBE = """
import socket, sys
from plugins.modules.listener_info import fetch_certificate, is_own_address
for host in sys.argv[1:]:
    assert fetch_certificate(f"[{host}]:7717") is None
    if is_own_address(socket.AF_INET6 if ":" in host else socket.AF_INET, (host, 7717)):
        print(host)
"""


@pytest.mark.parametrize("nonlocal_bind", ["0", "1"])
def test_a_floating_address_is_probed_only_by_the_host_that_holds_it(nonlocal_bind, missing):
    host = [*NAMESPACE, NETWORK, nonlocal_bind]
    if not shutil.which("unshare") or subprocess.run([*host, "true"], check=False).returncode:
        missing("a network namespace and iproute2")
    own = subprocess.check_output([*host, sys.executable, "-c", PROBE, *OWN, *FOREIGN], cwd=Path(__file__).parents[2])
    assert own.decode().split() == OWN
