"""retire and status agree on whether billet can start with a node's files."""

import io
import re
import ssl
import subprocess
import tempfile
from pathlib import Path

import pytest
from hosts import start, write
from support import DAY, NEW, NODE_KEY, NOW, OLD, key_pem, run_action

from plugins.module_utils import pem, private_key
from plugins.modules import certificate_info, node_info
from plugins.plugin_utils.certificates import find_signer, fingerprint, parse, parse_all
from plugins.plugin_utils.renewal import State
from plugins.plugin_utils.trust import describe_faults, read_nodes

pytestmark = pytest.mark.usefixtures("node_host")

ROWS = Path(__file__).with_name("node_files.txt").read_text().splitlines()
EDITS = [[cell.strip() for cell in row.split("|", 2)] for row in ROWS if row and not row.startswith("#")]


def install(script, directory="tls", root=".", certificate=None):
    """Writes a renewed node whose billet.yaml names the directory, and edits the node's files."""
    files = {
        "node.crt": certificate or NEW.issue(),
        "node.key": key_pem(NODE_KEY),
        "expired.crt": NEW.issue(NOW - 2 * DAY, NOW - DAY),
        "new.crt": NEW.pem,
        "old.crt": OLD.pem,
    }
    tls = {"cert": f"{directory}/node.crt", "key": f"{directory}/node.key", "ca": f"{directory}/ca.crt"}
    write({f"{root}/{directory}/{name}": text for name, text in files.items()})
    write({f"{root}/billet.yaml": f'node:\n  name: "n1"\n  tls: {tls}\n'})
    subprocess.run(["sh", "-ec", script], cwd=f"{root}/{directory}", check=True)


def ask(group="linux", **variables):
    """Returns retire's verdict, and the answer for status."""
    host = {"inventory_hostname": "h", "group_names": [group], **variables}
    modules = {"node_info": node_info.read, "certificate_info": certificate_info.read}
    shared = {"config": "billet.yaml", "binary": "billet", "node_groups": ["linux"], "abandoned": []}
    verdict = run_action("node_info", host, modules, authority=NEW.pem, **shared)
    return State(verdict["state"]), run_action("signer_info", host, modules, deployment="ours", **shared)


def assert_both_find(state, **variables):
    verdict, answer = ask(**variables)
    assert verdict is state
    assert (answer["state"], answer["signers"], answer["names"]) == ("ready", [fingerprint(parse(NEW.pem))], ["n1"])
    faults = [fault for node in read_nodes("h", answer) for fault in node.faults]
    assert faults == ([] if state is State.READY else [state])


@pytest.mark.parametrize(("verdict", "script"), [edit[1:] for edit in EDITS], ids=[edit[0] for edit in EDITS])
def test_only_a_node_that_can_start_is_ready_and_every_node_keeps_its_signer(verdict, script):
    install(script)
    assert_both_find(State[verdict])


@pytest.mark.parametrize(
    ("script", "state"),
    [
        ("mv node.key ../key; ln -s /key node.key", State.LINK),
        ("cd ..; mv tls real; ln -s /real tls", State.READY),
        ("mv ca.crt t; ln -s t ca.crt; cd ..; mv tls real; ln -s /real tls", State.LINK),
    ],
)
def test_only_the_last_component_counts_as_a_link_in_the_view_of_the_process(script, state):
    install(script, "/tls", root="view")
    start("billet", "node", "--config", "/billet.yaml", root="view")
    assert_both_find(state)


@pytest.mark.parametrize("script", ['ln -s "$PWD"/* ../linux/tls', "cp * ../linux/tls; chmod 644 ../linux/tls/*"])
def test_an_unused_link_or_copy_at_the_default_path_changes_no_verdict(script):
    install(f"mkdir -p ../linux/tls; {script}")
    assert_both_find(State.READY)
    Path("tls/node.key").chmod(0o644)
    assert_both_find(State.KEY_MODE)


def test_the_default_path_is_judged_if_nothing_else_shows_the_node():
    install("chmod 644 node.key; rm ../../billet.yaml", "linux/tls")
    assert_both_find(State.KEY_MODE)


def test_the_files_of_a_different_node_are_reported_with_both_names():
    install("true", certificate=NEW.issue(subject="CN=n3,O=ours"))
    assert describe_faults(read_nodes("h", ask()[1])) == [
        (
            "Cannot start (1): h. The node has a certificate for a different name (node.name is 'n1', and the "
            "certificate is for 'n3'). Install the node's own files, or correct node.name if the certificate is the "
            "node's own."
        )
    ]


@pytest.mark.parametrize("wrong", ["billet.yaml", "linux/billet.yaml"])
def test_each_configuration_of_the_same_files_is_judged_by_its_own_name(wrong):
    install(f"cd ..; mkdir linux; cp billet.yaml linux; sed s/n1/n2/ {wrong} >t; mv t {wrong}")
    assert_both_find(State.WRONG_NAME)
    assert [node.label for node in read_nodes("h", ask()[1])] == ["h"]


def test_the_name_in_a_file_that_the_running_node_does_not_use_changes_no_verdict():
    install("cd ..; mkdir linux; sed s/n1/n2/ billet.yaml >linux/billet.yaml")
    start("billet", "node", "--config", "billet.yaml")
    assert_both_find(State.READY)


@pytest.mark.parametrize("script", ["true", "rm ../billet.yaml"])
def test_the_name_in_the_inventory_changes_no_verdict(script):
    install(script)
    node = {"name": "n2", "tls": {"cert": "tls/node.crt", "key": "tls/node.key", "ca": "tls/ca.crt"}}
    assert_both_find(State.READY, billet_config={"node": node})


def test_a_spare_certificate_for_a_different_name_changes_no_verdict():
    install("true", "linux/tls", certificate=NEW.issue(subject="CN=n3,O=ours"))
    install("true")
    verdict, answer = ask()
    assert (verdict, answer["state"], describe_faults(read_nodes("h", answer))) == (State.READY, "ready", [])


def limit_pipes(monkeypatch, capacity):
    class Pipe(io.FileIO):
        def write(self, content):
            # A full pipe that does not block returns None.
            return super().write(content[:capacity]) or None

    monkeypatch.setattr(private_key, "open", lambda descriptor, mode, **_: Pipe(descriptor, mode), raising=False)


@pytest.mark.parametrize(("key", "state"), [(NODE_KEY, State.READY), (OLD.key, State.WRONG_KEY)])
def test_the_key_is_compared_on_a_mac_whose_pipes_hold_512_bytes(monkeypatch, key, state):
    certificate = NEW.issue(subject=f"CN=n1,O=ours,OU={'u' * 64},L={'l' * 64}")
    assert len(certificate) >= 680, "billet's certificates have this size"
    install("true", certificate=certificate)
    write({"tls/node.key": key_pem(key)})
    limit_pipes(monkeypatch, 512)
    assert_both_find(state)


def test_only_the_certificate_is_on_the_disk_and_only_during_the_comparison(monkeypatch, tmp_path_factory):
    scratch, certificate, seen = tmp_path_factory.mktemp("scratch"), NEW.issue(), set()
    monkeypatch.setattr(tempfile, "tempdir", str(scratch))
    monkeypatch.setattr(
        ssl.SSLContext, "load_cert_chain", lambda *_, **__: seen.update(map(Path.read_text, scratch.iterdir()))
    )
    install("cat node.key >>node.crt", certificate=certificate)
    ask()
    assert (seen, list(scratch.iterdir())) == ({certificate}, [])


def test_a_damaged_chain_is_refused_because_the_node_would_send_it():
    install("sed 3d new.crt >>node.crt")
    verdict, answer = ask()
    assert (verdict, answer["state"]) == (State.UNREADABLE, State.UNREADABLE.value)


def test_a_different_deployment_is_decided_first():
    script = "chmod 644 node.key; sed 's/^/ /' node.crt >t; ln -sf t node.crt"
    install(script, certificate=OLD.issue(subject="CN=n1,O=theirs"))
    verdict, answer = ask("staging")
    assert (verdict, answer["state"], answer["files"]) == (State.NOT_A_NODE, State.NOT_A_NODE.value, [])


def deny_reading_keys(monkeypatch):
    def read_text(path):
        if path.endswith(".key"):
            raise PermissionError(13, "Permission denied", path)
        return pem.read_text(path)

    monkeypatch.setattr(certificate_info, "read_text", read_text)


def fill_the_disk(monkeypatch):
    def write_bytes(*_):
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(tempfile, "tempdir", "bin")
    monkeypatch.setattr(Path, "write_bytes", write_bytes)


@pytest.mark.parametrize(
    ("obstruct", "reason"),
    [
        (deny_reading_keys, "tls/node.key: Permission denied"),
        (fill_the_disk, ".*bin/.*: No space left on device"),
        (lambda patch: limit_pipes(patch, 100), "tls/node.key: the key does not fit in a pipe"),
        (lambda patch: limit_pipes(patch, 0), "tls/node.key: the key does not fit in a pipe"),
        (lambda patch: patch.setattr(tempfile, "tempdir", "gone"), ".*gone/.*: No such file or directory"),
    ],
)
def test_a_key_that_cannot_be_compared_is_unchecked_and_stops_only_retire(monkeypatch, obstruct, reason):
    obstruct(monkeypatch)
    install("true")
    verdict, answer = ask()
    assert (verdict, answer["state"]) == (State.WRONG_KEY, "ready")
    (line,) = describe_faults(read_nodes("h", answer))
    assert re.fullmatch(rf"The key was not checked \(1\): h \({reason}\)\.", line)


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("mask", [0x01, 0x0F, 0x80])
def test_no_damaged_byte_of_an_extra_certificate_hides_the_signer(mask):
    leaf, whole = parse(NEW.issue()), ssl.PEM_cert_to_DER_cert(OLD.pem)
    for position in range(len(whole)):
        damaged = bytearray(whole)
        damaged[position] ^= mask
        assert find_signer(leaf, parse_all(ssl.DER_cert_to_PEM_cert(damaged) + NEW.pem)), position
