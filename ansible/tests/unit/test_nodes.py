"""The action node_info with its module, on the files of a temporary directory."""

from pathlib import Path
from types import SimpleNamespace

import pytest
from support import NEW, OLD, run_action

from plugins.action import node_info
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
    return run_action("node_info", variables, {"node_info": read}, **defaults | arguments)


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
    "two nodes": (
        "linux",
        None,
        {"custom.yaml": OTHER_NODE, PACKAGED: NODE, "other/node.crt": RENEWED},
        "own/node.crt",
    ),
    "Mac": ("macos", SERVER, {"macos/billet.yaml": NODE}, "own/node.crt"),
    "Mac without billet.yaml": ("macos", None, {}, "macos/tls/node.crt"),
    "billet.yaml is elsewhere": ("linux", NODE, {}, "own/node.crt"),
    "billet.yaml is the package's sample": ("linux", NODE, {PACKAGED: SERVER}, "own/node.crt"),
    "billet.yaml is invalid": ("linux", NODE, {PACKAGED: "node: ["}, "own/node.crt"),
    "only billet.yaml says loopback": ("linux", NODE, {PACKAGED: LOOPBACK}, "own/node.crt"),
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
    "nothing is known": ("linux", None, {}, State.UNREADABLE),
    "inventory's certificate is missing": ("linux", NODE, {}, State.UNREADABLE),
    "own certificate is missing": ("linux", SERVER, {PACKAGED: NODE, DEFAULT: RENEWED}, State.UNREADABLE),
    "certificate cannot be read": ("linux", SERVER, {f"{DEFAULT}/file": ""}, State.UNREADABLE),
    "billet.yaml is invalid": ("linux", SERVER, {PACKAGED: "node: ["}, State.NO_CONFIG),
    "billet.yaml cannot be read": ("linux", LOOPBACK, {f"{PACKAGED}/file": ""}, State.NO_CONFIG),
    "billet_config cannot be computed": ("linux", UNKNOWN, {}, State.UNRESOLVED),
    "path cannot be computed": ("linux", {"node": {"tls": {"cert": "{{ unknown }}"}}}, {}, State.UNRESOLVED),
}


@pytest.mark.parametrize(("group", "billet_config", "files", "state"), OTHERS.values(), ids=OTHERS)
def test_a_host_without_a_certificate_passes_only_if_its_files_agree(group, billet_config, files, state):
    assert inspect(group, billet_config, files)["state"] == state.value


def test_a_certificate_that_no_configuration_names_is_reported_with_its_path():
    assert inspect("linux", SERVER, {PACKAGED: SERVER, DEFAULT: UNRENEWED})["detail"].startswith(DEFAULT)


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
    Path("both.pem").write_text(NEW.key_pem() + NEW.pem)
    result = read(SimpleNamespace(params={"configs": [], "certificates": ["both.pem"]}))
    assert result["certificates"] == {"both.pem": {"text": NEW.pem.strip()}}
