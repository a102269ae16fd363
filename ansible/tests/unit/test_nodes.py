"""The action node_info with its module, on the files of a temporary directory."""

import os
import subprocess
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.serialization import BestAvailableEncryption
from support import NEW, NODE_KEY, OLD, Module, key_pem, run_action

from plugins.action import node_info
from plugins.module_utils import node_sources
from plugins.modules import certificate_info
from plugins.modules.node_info import read
from plugins.plugin_utils.renewal import State

RENEWED, UNRENEWED = NEW.issue(), OLD.issue()
PACKAGED, DEFAULT = "linux/billet.yaml", "linux/tls/node.crt"

# Each of these is both a billet_config and, as YAML, a billet.yaml.
SERVER = {"server": {"listen": ":7717"}}
NODE = {"node": {"tls": {"cert": "own/node.crt", "ca": "own/ca.crt"}}}
OTHER_NODE = {"node": {"tls": {"cert": "other/node.crt", "ca": "other/ca.crt"}}}
LOOPBACK = {"node": {"server_addr": "127.0.0.1:7717"}}

FACT = {"node": NODE["node"] | {"name": "{{ ansible_facts.hostname }}"}}
UNKNOWN = "{{ configs[ansible_facts.hostname] }}"


@pytest.fixture(autouse=True)
def _host(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(node_info, "LINUX_DIRECTORY", "linux")
    monkeypatch.setattr(node_info, "MACOS_DIRECTORY", "macos")
    # The host has no systemd, and only the processes that a test adds.
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    install_systemctl("")
    monkeypatch.setattr(node_sources, "PROC", "proc")
    Path("proc/self").mkdir(parents=True)


def install_systemctl(command, state="disabled"):
    script = Path("bin/systemctl")
    script.parent.mkdir(exist_ok=True)
    line = f"ExecStart={{ path=/usr/bin/billet ; argv[]={command} ; ignore_errors=no ; pid=0 }}" if command else ""
    script.write_text(f"#!/bin/sh\necho '{line}'\necho UnitFileState={state}\n")
    script.chmod(0o755)


def start(*words, root="/", environment=(), program="/bin/other"):
    process = Path("proc", str(len(os.listdir("proc"))))
    process.mkdir()
    (process / "cmdline").write_text("".join(f"{word}\0" for word in words))
    (process / "environ").write_text("\0".join(environment))
    (process / "exe").symlink_to(program)
    (process / "cwd").symlink_to(Path.cwd())
    (process / "root").symlink_to(Path(root).absolute())


def inspect(group, billet_config, files, **arguments):
    for name, content in files.items():
        path = Path(name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(str(content))
        if path.name == "node.crt":
            path.with_name("ca.crt").write_text(NEW.pem + OLD.pem)
    variables = {"inventory_hostname": "h", "group_names": [group], "with_fact": FACT}
    if billet_config:
        variables["billet_config"] = billet_config
    defaults = {"authority": NEW.pem, "config": "custom.yaml", "node_groups": ["linux", "macos"], "abandoned": []}
    modules = {"node_info": read, "certificate_info": certificate_info.read}
    return run_action("node_info", variables, modules, binary="/opt/runner", **defaults | arguments)


# The host's group, its billet_config, its files, and the certificate that the node uses.
NODES = {
    "inventory has only a server": ("linux", SERVER, {}, DEFAULT),
    "inventory and billet.yaml have only a server": ("linux", SERVER, {PACKAGED: SERVER}, DEFAULT),
    "inventory has only a server, own paths": ("linux", SERVER, {PACKAGED: NODE}, "own/node.crt"),
    "inventory says loopback": ("linux", LOOPBACK, {}, DEFAULT),
    "inventory says loopback, own paths": ("linux", LOOPBACK, {PACKAGED: NODE}, "own/node.crt"),
    "inventory has stale paths": ("linux", OTHER_NODE, {PACKAGED: NODE, "other/node.crt": RENEWED}, "own/node.crt"),
    "stale default certificate": ("linux", None, {PACKAGED: NODE, DEFAULT: UNRENEWED}, "own/node.crt"),
    "controller without billet_config": ("control_plane", None, {"custom.yaml": SERVER | NODE}, "own/node.crt"),
    "controller with two files": ("control_plane", None, {"custom.yaml": SERVER, PACKAGED: NODE}, "own/node.crt"),
    "controller with a default certificate": ("control_plane", None, {PACKAGED: SERVER}, DEFAULT),
    "former billet.yaml is left behind": (
        "linux",
        None,
        {"custom.yaml": NODE, PACKAGED: OTHER_NODE, "other/node.crt": UNRENEWED},
        "own/node.crt",
    ),
    "in a different group": ("gpu", NODE, {PACKAGED: SERVER}, "own/node.crt"),
    "in a different group, default path": ("gpu", {"node": {"server_addr": "a:7717"}}, {}, DEFAULT),
    "Mac": ("macos", SERVER, {"macos/billet.yaml": NODE}, "own/node.crt"),
    "Mac without billet.yaml": ("macos", None, {}, "macos/tls/node.crt"),
    "billet.yaml is elsewhere": ("linux", NODE, {}, "own/node.crt"),
    "billet.yaml is the package's sample": ("linux", NODE, {PACKAGED: SERVER}, "own/node.crt"),
    "billet.yaml is invalid": ("linux", NODE, {PACKAGED: "node: ["}, "own/node.crt"),
    "fact in another key": ("linux", FACT, {}, "own/node.crt"),
    "fact in a computed section": ("linux", {"node": "{{ with_fact.node }}"}, {}, "own/node.crt"),
    "fact in a computed billet_config": ("linux", "{{ with_fact }}", {}, "own/node.crt"),
    "fact in a combined billet_config": ("linux", "{{ with_fact | combine({}) }}", {}, "own/node.crt"),
    "billet_config cannot be computed, default path": ("linux", UNKNOWN, {}, DEFAULT),
    "billet_config cannot be computed": ("linux", UNKNOWN, {PACKAGED: NODE}, "own/node.crt"),
}


@pytest.mark.parametrize(("pem", "state"), [(RENEWED, State.READY), (UNRENEWED, State.NOT_RENEWED)], ids=["new", "old"])
@pytest.mark.parametrize(("group", "billet_config", "files", "certificate"), NODES.values(), ids=NODES)
def test_a_node_is_judged_by_the_certificate_that_it_uses(group, billet_config, files, certificate, pem, state):
    assert inspect(group, billet_config, files | {certificate: pem})["state"] == state.value


OTHERS = {
    "controller": ("control_plane", None, {PACKAGED: SERVER}, State.NOT_A_NODE),
    "controller with a fact": ("control_plane", UNKNOWN, {PACKAGED: SERVER}, State.NOT_A_NODE),
    "server in a node group": ("linux", None, {PACKAGED: SERVER}, State.NOT_A_NODE),
    "server that is not installed yet": ("linux", SERVER, {}, State.NOT_A_NODE),
    "loopback": ("linux", None, {PACKAGED: LOOPBACK}, State.READY),
    "loopback in the inventory": ("linux", LOOPBACK, {}, State.READY),
    "beside a loopback server": ("linux", {"server": {}, "node": {}}, {}, State.READY),
    "loopback with a leftover": ("linux", LOOPBACK, {PACKAGED: LOOPBACK, DEFAULT: UNRENEWED}, State.READY),
    "only billet.yaml says loopback": ("linux", NODE, {PACKAGED: LOOPBACK, "own/node.crt": UNRENEWED}, State.READY),
    "nothing is known": ("linux", None, {}, State.NO_CERTIFICATE),
    "inventory's certificate is missing": ("linux", NODE, {}, State.NO_CERTIFICATE),
    "node in the inventory, and the package's sample": ("gpu", NODE, {PACKAGED: SERVER}, State.NO_CERTIFICATE),
    "node without paths, and the sample": ("linux", {"node": {}}, {PACKAGED: SERVER}, State.NO_CERTIFICATE),
    "other host whose billet_config cannot be computed": ("db", UNKNOWN, {}, State.NOT_A_NODE),
    "own certificate is missing": ("linux", SERVER, {PACKAGED: NODE, DEFAULT: RENEWED}, State.NO_CERTIFICATE),
    "certificate cannot be read": ("linux", SERVER, {f"{DEFAULT}/file": ""}, State.UNREADABLE),
    "billet.yaml is invalid": ("linux", SERVER, {PACKAGED: "node: ["}, State.NO_CONFIG),
    "billet.yaml cannot be read": ("linux", LOOPBACK, {f"{PACKAGED}/file": ""}, State.NO_CONFIG),
    "billet_config cannot be computed": ("linux", UNKNOWN, {}, State.UNRESOLVED),
    "path cannot be computed": ("linux", {"node": {"tls": {"cert": "{{ unknown }}"}}}, {}, State.UNRESOLVED),
}


@pytest.mark.parametrize(("group", "billet_config", "files", "state"), OTHERS.values(), ids=OTHERS)
def test_a_host_without_a_certificate_passes_only_if_its_files_agree(group, billet_config, files, state):
    assert inspect(group, billet_config, files)["state"] == state.value


@pytest.mark.parametrize(
    ("files", "paths"),
    [
        ({PACKAGED: SERVER, DEFAULT: UNRENEWED}, [PACKAGED, DEFAULT]),
        ({PACKAGED: SERVER}, [PACKAGED]),
        ({PACKAGED: SERVER, "custom.yaml": NODE, "own/node.crt": RENEWED}, ["custom.yaml", "own/node.crt"]),
    ],
)
def test_a_verdict_names_what_was_read(files, paths):
    assert inspect("linux", SERVER, files)["read"] == paths


STARTS = {
    "drop-in": lambda: start("/usr/bin/billet", "node", "--config", Path("node.yaml").absolute()),
    "relative path, one dash": lambda: start("billet", "node", "-config=node.yaml"),
    "flag given twice": lambda: start("./billet-0.3", "node", "--config", PACKAGED, "--config=node.yaml"),
    "authority_billet_binary": lambda: start("/opt/runner", "node", "--config", "node.yaml"),
    "HOME": lambda: start("billet", "node", environment=[f"HOME={Path.cwd()}"]),
    "XDG_CONFIG_HOME": lambda: start("billet", "node", environment=["HOME=/", f"XDG_CONFIG_HOME={Path.cwd()}/.config"]),
    "link with a different name": lambda: start("current", "node", "--config=node.yaml", program="/usr/bin/billet"),
    "stopped unit with a variable": lambda: install_systemctl("billet node --config node.yaml $EXTRA_ARGS"),
    "stopped unit": lambda: install_systemctl("/usr/bin/billet node --config node.yaml"),
    "stopped unit, space in the path": lambda: install_systemctl("billet node --config=my node.yaml --upgrade-probe"),
}


@pytest.mark.parametrize(
    ("packaged", "pem", "state"), [(SERVER, UNRENEWED, State.NOT_RENEWED), (OTHER_NODE, RENEWED, State.READY)]
)
@pytest.mark.parametrize("start_node", STARTS.values(), ids=STARTS)
def test_the_configuration_with_which_the_node_runs_decides(start_node, packaged, pem, state):
    start_node()
    files = dict.fromkeys(("node.yaml", "my node.yaml", ".config/billet/billet.yaml"), NODE)
    files |= {PACKAGED: packaged, "own/node.crt": pem, "other/node.crt": UNRENEWED}
    assert inspect("linux", None, files)["state"] == state.value


@pytest.mark.parametrize("other", [NODE, LOOPBACK])
@pytest.mark.parametrize("running", [False, True])
def test_the_stopped_node_of_an_enabled_unit_counts(other, running):
    install_systemctl(f"/usr/bin/billet node --config {PACKAGED}", "enabled")
    if running:
        start("billet", "node", "--config", "custom.yaml")
    files = {"custom.yaml": other, "own/node.crt": RENEWED, PACKAGED: OTHER_NODE, "other/node.crt": UNRENEWED}
    assert inspect("linux", None, files)["state"] == State.NOT_RENEWED.value


def test_an_enabled_unit_without_a_node_section_starts_no_node():
    install_systemctl(f"/usr/bin/billet node --config {PACKAGED}", "enabled")
    assert inspect("control_plane", None, {PACKAGED: SERVER})["state"] == State.NOT_A_NODE.value


@pytest.mark.parametrize("command", ["billet node --config ${CONFIG}", "billet node --config gone.yaml", "start-node"])
def test_a_changed_unit_that_names_no_file_needs_authority_billet_config(command):
    install_systemctl(command)
    assert inspect("linux", None, {PACKAGED: SERVER})["state"] == State.NO_CONFIG.value
    assert inspect("linux", None, {"custom.yaml": NODE, "own/node.crt": RENEWED})["state"] == State.READY.value


@pytest.mark.parametrize(("group", "state"), [("staging", State.NOT_A_NODE), ("linux", State.OTHER_DEPLOYMENT)])
def test_a_node_of_a_different_deployment_is_refused_only_in_a_node_group(group, state):
    start("billet", "node", "--config", PACKAGED)
    files = {PACKAGED: NODE, "own/node.crt": OLD.issue(subject="CN=n1,O=theirs")}
    assert inspect(group, NODE, files)["state"] == state.value


def test_the_packages_disabled_unit_says_nothing():
    install_systemctl(f"/usr/bin/billet node --config {PACKAGED}")
    files = {"custom.yaml": NODE, "own/node.crt": RENEWED, PACKAGED: OTHER_NODE, "other/node.crt": UNRENEWED}
    assert inspect("linux", None, files)["state"] == State.READY.value


@pytest.mark.parametrize(
    ("second", "state", "names"),
    [
        (NEW.issue(subject="CN=n2,O=ours"), State.READY, ["n1", "n2"]),
        (OLD.issue(subject="CN=n2,O=ours"), State.NOT_RENEWED, ["n1", "n2"]),
        (OLD.issue(subject="CN=n2,O=theirs"), State.READY, ["n1"]),
    ],
    ids=["renewed", "unrenewed", "other deployment"],
)
def test_every_running_node_of_the_deployment_counts(second, state, names):
    start("billet", "node", "--config", "1.yaml")
    start("billet", "node", "--config", "2.yaml")
    files = {"1.yaml": NODE, "own/node.crt": RENEWED, "2.yaml": OTHER_NODE, "other/node.crt": second}
    result = inspect("linux", None, files)
    assert (result["state"], result["names"]) == (state.value, names)


@pytest.mark.parametrize("files", [{}, {"node.yaml": SERVER}, {"node.yaml": "node: ["}], ids=["gone", "server", "bad"])
def test_a_running_node_whose_configuration_is_unusable_is_refused(files):
    start("billet", "node", "--config", "node.yaml")
    assert inspect("linux", None, files | {PACKAGED: NODE, "own/node.crt": RENEWED})["state"] == State.NO_CONFIG.value


def test_a_node_in_a_container_is_read_through_its_root():
    config = {"node": {"tls": {"cert": "/tls/node.crt", "ca": "/tls/ca.crt"}}}
    start("billet", "node", "--config", "/node.yaml", root="container")
    files = {PACKAGED: SERVER, "container/node.yaml": config, "container/tls/node.crt": UNRENEWED}
    assert inspect("linux", None, files)["state"] == State.NOT_RENEWED.value


def test_other_processes_are_no_nodes():
    start("billet", "server", "--config", "node.yaml")
    start("billet", "nodes", "pending", "--config", "node.yaml")
    start("/usr/bin/env", "node", "--config", "node.yaml")
    start()
    assert inspect("linux", None, {PACKAGED: SERVER, "node.yaml": NODE})["state"] == State.NOT_A_NODE.value


@pytest.mark.parametrize("proc", ["/proc", "missing"], ids=["Linux", "ps"])
def test_a_real_process_is_found(proc, monkeypatch):
    monkeypatch.setattr(node_sources, "PROC", proc)
    Path("node").write_text("read line")
    config = str(Path("my node.yaml").absolute())
    with subprocess.Popen(["billet", "node", "--config", config], executable="sh", stdin=subprocess.PIPE):
        assert node_sources.Source(config) in node_sources.running_nodes(Module({}), "")


KEYED = {"node": {"tls": NODE["node"]["tls"] | {"key": "secret.pem"}}}
KEYS = {
    "its own key": (KEYED, {"secret.pem": key_pem(NODE_KEY)}, State.READY),
    "old key": (KEYED, {"secret.pem": key_pem(OLD.key)}, State.WRONG_KEY),
    "missing": (KEYED, {}, State.WRONG_KEY),
    "empty": (KEYED, {"secret.pem": ""}, State.WRONG_KEY),
    "encrypted": (KEYED, {"secret.pem": key_pem(NODE_KEY, BestAvailableEncryption(b"x"))}, State.WRONG_KEY),
    "not named, old key beside": (NODE, {"own/node.key": key_pem(OLD.key)}, State.WRONG_KEY),
    "not named, own key beside": (NODE, {"own/node.key": key_pem(NODE_KEY)}, State.READY),
}


@pytest.mark.parametrize("in_inventory", [False, True])
@pytest.mark.parametrize(("config", "files", "state"), KEYS.values(), ids=KEYS)
def test_a_new_certificate_needs_its_key(config, files, state, in_inventory):
    files = files | {"own/node.crt": RENEWED, PACKAGED: SERVER if in_inventory else config}
    assert inspect("linux", config if in_inventory else None, files)["state"] == state.value


def test_a_host_with_a_node_in_billet_config_is_inspected_in_any_group():
    hosts = {
        "n1": {},
        "gpu": {"billet_config": NODE},
        "computed": {"billet_config": "{{ own }}", "own": LOOPBACK},
        "unknown": {"billet_config": UNKNOWN},
        "db": {},
        "server": {"billet_config": SERVER},
    }
    variables = {"hostvars": hosts, "groups": {"all": list(hosts), "linux": ["n1"]}}
    found = run_action("find_nodes", variables, groups=["linux"])
    assert (found["hosts"], found["doubtful"]) == (["n1", "gpu", "computed", "unknown"], ["unknown"])


@pytest.mark.parametrize("arguments", [{"authority": ""}, {"abandoned": ["h"]}])
def test_a_host_that_does_not_matter_is_not_read(arguments):
    assert inspect("linux", NODE, {}, **arguments)["state"] == State.NOT_NEEDED.value


@pytest.mark.parametrize(
    ("group", "billet_config", "listed", "has_pool"),
    [
        ("linux", SERVER, True, False),
        ("control_plane", NODE, True, False),
        ("control_plane", None, False, False),
        ("control_plane", {"server": {"pool": {"size": "{{ unknown }}"}}}, False, True),
    ],
)
def test_the_inventory_says_which_hosts_it_lists_as_nodes(group, billet_config, listed, has_pool):
    result = inspect(group, billet_config, {})
    assert (result["listed"], result["has_pool"]) == (listed, has_pool)


def test_no_key_leaves_the_host():
    Path("both.pem").write_text(key_pem(NEW.key) + NEW.pem)
    result = certificate_info.read(Module(dict.fromkeys(("cert", "ca", "key"), "both.pem")))
    assert result == {"cert": NEW.pem.strip(), "ca": NEW.pem.strip(), "key_error": ""}
