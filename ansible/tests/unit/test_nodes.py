"""The action node_info with its module, on the files of a temporary directory."""

import subprocess
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.serialization import BestAvailableEncryption
from hosts import install_systemctl, start, write
from support import NEW, NODE_KEY, OLD, Module, key_pem, run_action

from plugins.module_utils import node_sources
from plugins.modules import certificate_info
from plugins.modules.node_info import read
from plugins.plugin_utils.renewal import Progress, State, summarize

RENEWED, UNRENEWED = NEW.issue(), OLD.issue()
PACKAGED, DEFAULT = "linux/billet.yaml", "linux/tls/node.crt"

# Each of these is both a billet_config and, as YAML, a billet.yaml.
SERVER = {"server": {"listen": ":7717"}}
NODE = {"node": {"tls": {"cert": "own/node.crt", "ca": "own/ca.crt"}}}
OTHER_NODE = {"node": {"tls": {"cert": "other/node.crt", "ca": "other/ca.crt"}}}
LOOPBACK = {"node": {"server_addr": "127.0.0.1:7717"}}

FACT = {"node": NODE["node"] | {"name": "{{ ansible_facts.hostname }}"}}
UNKNOWN = "{{ configs[ansible_facts.hostname] }}"


pytestmark = pytest.mark.usefixtures("node_host")


def inspect(group, billet_config, files, **arguments):
    write(files)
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
    "inventory has stale paths": ("linux", OTHER_NODE, {PACKAGED: NODE}, "own/node.crt"),
    "default certificate with its own bundle": (
        "linux",
        None,
        {PACKAGED: {"node": {"tls": {"cert": DEFAULT, "ca": "ca.pem"}}}, "ca.pem": NEW.pem, "linux/tls/ca.crt": ""},
        DEFAULT,
    ),
    "controller without billet_config": ("control_plane", None, {"custom.yaml": SERVER | NODE}, "own/node.crt"),
    "controller with two files": ("control_plane", None, {"custom.yaml": SERVER, PACKAGED: NODE}, "own/node.crt"),
    "controller with a default certificate": ("control_plane", None, {PACKAGED: SERVER}, DEFAULT),
    "in a different group": ("gpu", NODE, {PACKAGED: SERVER}, "own/node.crt"),
    "in a different group, default path": ("gpu", {"node": {"server_addr": "a:7717"}}, {}, DEFAULT),
    "Mac": ("macos", SERVER, {"macos/billet.yaml": NODE}, "own/node.crt"),
    "Mac without billet.yaml": ("macos", None, {}, "macos/tls/node.crt"),
    "billet.yaml is elsewhere": ("linux", NODE, {}, "own/node.crt"),
    "billet.yaml is the package's sample": ("linux", NODE, {PACKAGED: SERVER}, "own/node.crt"),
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
    assert inspect(group, billet_config, {certificate: pem} | files)["state"] == state.value


OTHERS = {
    "controller": ("control_plane", None, {PACKAGED: SERVER}, State.NOT_A_NODE),
    "controller with a fact": ("control_plane", UNKNOWN, {PACKAGED: SERVER}, State.NOT_A_NODE),
    "server in a node group": ("linux", None, {PACKAGED: SERVER}, State.NOT_A_NODE),
    "server that is not installed yet": ("linux", SERVER, {}, State.NOT_A_NODE),
    "loopback": ("linux", None, {PACKAGED: LOOPBACK}, State.READY),
    "loopback in the inventory": ("linux", LOOPBACK, {}, State.READY),
    "beside a loopback server": ("linux", {"server": {}, "node": {}}, {}, State.READY),
    "nothing is known": ("linux", None, {}, State.NO_CERTIFICATE),
    "inventory's certificate is missing": ("linux", NODE, {}, State.NO_CERTIFICATE),
    "node in the inventory, and the package's sample": ("gpu", NODE, {PACKAGED: SERVER}, State.NO_CERTIFICATE),
    "node without paths, and the sample": ("linux", {"node": {}}, {PACKAGED: SERVER}, State.NO_CERTIFICATE),
    "other host whose billet_config cannot be computed": ("db", UNKNOWN, {}, State.NOT_A_NODE),
    "own certificate is missing": ("linux", SERVER, {PACKAGED: NODE}, State.NO_CERTIFICATE),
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


OWN = {"custom.yaml": NODE, "own/node.crt": RENEWED}
OWN_FINDING = "ready (custom.yaml, own/node.crt)"
# The host's billet_config, its unit's command, its files, and the findings.
CONFLICTS = {
    "leftover loopback file, and a variable in the unit": (
        NODE,
        "billet node --config ${CONFIG}",
        {PACKAGED: LOOPBACK, "own/node.crt": UNRENEWED},
        "has a billet.yaml that cannot be read (its command names no file that exists; billet-node.service); "
        f"ready (needs no certificate; {PACKAGED}); has not renewed (own/node.crt)",
    ),
    "disabled unit uses the packaged file": (
        None,
        f"billet node --config {PACKAGED}",
        OWN | {PACKAGED: OTHER_NODE, "other/node.crt": UNRENEWED},
        f"has not renewed ({PACKAGED}, other/node.crt); {OWN_FINDING}",
    ),
    "inventory's certificate": (
        OTHER_NODE,
        "",
        OWN | {"other/node.crt": UNRENEWED},
        f"{OWN_FINDING}; has not renewed (other/node.crt)",
    ),
    "default certificate": (NODE, "", OWN | {DEFAULT: UNRENEWED}, f"{OWN_FINDING}; has not renewed ({DEFAULT})"),
    "default certificate does not replace the inventory's": (
        NODE,
        "",
        {DEFAULT: RENEWED},
        f"has no certificate (own/node.crt); ready ({DEFAULT})",
    ),
    "unreadable file": (
        None,
        "",
        OWN | {f"{PACKAGED}/file": ""},
        f"has a billet.yaml that cannot be read (Is a directory; {PACKAGED}); {OWN_FINDING}",
    ),
}


@pytest.mark.parametrize(("billet_config", "command", "files", "findings"), CONFLICTS.values(), ids=CONFLICTS)
def test_a_conflict_names_every_finding_until_the_node_runs(billet_config, command, files, findings):
    install_systemctl(command)
    report = summarize({"h": Progress.from_result(inspect("linux", billet_config, files))})
    assert f"its files disagree (1): h ({findings}). Start the node, or delete the stale file." in report[1]
    start("billet", "node", "--config", "custom.yaml")
    assert inspect("linux", billet_config, OWN)["state"] == State.READY.value


@pytest.mark.parametrize("group", ["linux", "control_plane"])
@pytest.mark.parametrize(("pem", "state"), [(RENEWED, State.READY), (UNRENEWED, State.NOT_RENEWED)], ids=["new", "old"])
def test_a_file_of_a_different_deployment_conflicts_until_the_node_runs(group, pem, state):
    theirs = {"custom.yaml": OTHER_NODE, "other/node.crt": OLD.issue(subject="CN=n2,O=theirs")}
    result = inspect(group, None, theirs | {PACKAGED: NODE, "own/node.crt": pem})
    assert (result["state"], result["detail"]) == (
        State.CONFLICT.value,
        f"{State.OTHER_DEPLOYMENT.value} (custom.yaml, other/node.crt); {state.value} ({PACKAGED}, own/node.crt)",
    )
    start("billet", "node", "--config", PACKAGED)
    assert inspect(group, None, {})["state"] == state.value


# A host's second file with its certificate, and the verdict while only a different deployment's node runs.
BESIDE_THEIRS = {
    "no second file": ({}, State.NOT_A_NODE),
    "leftover loopback file": ({PACKAGED: LOOPBACK}, State.READY),
    "renewed": ({PACKAGED: NODE, "own/node.crt": RENEWED}, State.READY),
    "unrenewed": ({PACKAGED: NODE, "own/node.crt": UNRENEWED}, State.NOT_RENEWED),
    "default certificate": ({DEFAULT: UNRENEWED}, State.NOT_RENEWED),
    "missing certificate": ({PACKAGED: NODE}, State.NO_CERTIFICATE),
    "unreadable file": ({f"{PACKAGED}/file": ""}, State.NO_CONFIG),
}


@pytest.mark.parametrize(("files", "state"), BESIDE_THEIRS.values(), ids=BESIDE_THEIRS)
@pytest.mark.parametrize("running", [False, True], ids=["enabled", "running"])
def test_a_different_deployments_node_outside_the_groups_is_no_conflict(running, files, state):
    if running:
        start("billet", "node", "--config", "custom.yaml")
    else:
        install_systemctl("billet node --config custom.yaml", "enabled")
    theirs = {"custom.yaml": OTHER_NODE, "other/node.crt": OLD.issue(subject="CN=n2,O=theirs")}
    assert inspect("staging", None, theirs | files)["state"] == state.value
    assert inspect("linux", None, {})["state"] == (State.CONFLICT if files else State.OTHER_DEPLOYMENT).value


STARTS = {
    "drop-in": lambda: start("/usr/bin/billet", "node", "--config", Path("node.yaml").absolute()),
    "relative path, one dash": lambda: start("billet", "node", "-config=node.yaml"),
    "flag given twice": lambda: start("./billet-0.3", "node", "--config", PACKAGED, "--config=node.yaml"),
    "authority_billet_binary": lambda: start("/opt/runner", "node", "--config", "node.yaml"),
    "HOME": lambda: start("billet", "node", environment=[f"HOME={Path.cwd()}"]),
    "XDG_CONFIG_HOME": lambda: start("billet", "node", environment=["HOME=/", f"XDG_CONFIG_HOME={Path.cwd()}/.config"]),
    "link with a different name": lambda: start("current", "node", "--config=node.yaml", program="/usr/bin/billet"),
    "not an enrollment": lambda: start("billet", "node", "--enroll=false", "--config", "node.yaml"),
    "flag as a value": lambda: start("billet", "node", "--join-token", "--enroll", "--config", "node.yaml"),
    "unknown flag with a value": lambda: start("billet", "node", "--log", "debug", "--config", "node.yaml"),
    "unit with a variable": lambda: install_systemctl("billet node --config node.yaml $EXTRA_ARGS", "enabled"),
    "unit": lambda: install_systemctl("/usr/bin/billet node --config node.yaml", "enabled"),
    "space in the path": lambda: install_systemctl("billet node --config=my node.yaml --upgrade-probe", "enabled"),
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
def test_a_changed_unit_that_names_no_file_needs_a_running_node(command):
    install_systemctl(command)
    assert inspect("linux", None, {PACKAGED: SERVER})["state"] == State.NO_CONFIG.value
    assert inspect("linux", None, OWN)["state"] == State.CONFLICT.value
    start("billet", "node", "--config", "custom.yaml")
    assert inspect("linux", None, OWN)["state"] == State.READY.value


@pytest.mark.parametrize(("group", "state"), [("staging", State.NOT_A_NODE), ("linux", State.OTHER_DEPLOYMENT)])
def test_a_node_of_a_different_deployment_is_refused_only_in_a_node_group(group, state):
    start("billet", "node", "--config", PACKAGED)
    files = {PACKAGED: NODE, "own/node.crt": OLD.issue(subject="CN=n1,O=theirs")}
    assert inspect(group, NODE, files)["state"] == state.value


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


@pytest.mark.parametrize("link", ["/real", "../real", "../../../../../../../../../../real", "/link/../real"])
@pytest.mark.parametrize(("pem", "state"), [(RENEWED, State.READY), (UNRENEWED, State.NOT_RENEWED)], ids=["new", "old"])
def test_a_link_is_followed_as_the_process_follows_it(link, pem, state):
    config = {"node": {"tls": {"cert": "/etc/tls/node.crt", "ca": "/etc/tls/ca.crt", "key": "/etc/tls/key"}}}
    write({"view/etc/other": "", "view/real/node.yaml": config, "view/real/key": key_pem(NODE_KEY)})
    Path("view/etc/tls").symlink_to(link)
    Path("view/link").symlink_to("real")
    start("billet", "node", "--config", "/etc/tls/node.yaml", root="view")
    assert inspect("linux", None, {"view/real/node.crt": pem})["state"] == state.value


def test_a_loop_of_links_is_an_error():
    Path("loop").symlink_to("/loop")
    start("billet", "node", "--config", "/loop", root=".")
    with pytest.raises(OSError, match="Too many levels"):
        inspect("linux", None, {})


@pytest.mark.parametrize(("in_unit", "state"), [(True, State.READY), (False, State.NOT_RENEWED)])
def test_an_enabled_unit_is_read_as_its_own_process_sees_it(in_unit, state):
    here = Path.cwd()
    config = {"node": {"tls": {"cert": f"{here}/node.crt", "ca": f"{here}/ca.crt"}}}
    pid = start("billet", "node", "--config", here / "node.yaml", root="view")
    install_systemctl(f"billet node --config {here}/node.yaml", "enabled", pid if in_unit else 0)
    files = {"node.yaml": config, "node.crt": UNRENEWED, f"view{here}/node.yaml": config}
    assert inspect("linux", None, files | {f"view{here}/node.crt": RENEWED})["state"] == state.value


NOT_NODES = [
    "--enroll --config node.yaml",
    "--config node.yaml --ca-fingerprint SHA256:x --join-token t -enroll",
    "--enroll=true --config=node.yaml",
    "receipt --config node.yaml",
    "migrate-endpoint",
]


@pytest.mark.parametrize("arguments", NOT_NODES)
def test_an_enrollment_or_a_subcommand_does_not_decide(arguments):
    start("billet", "node", *arguments.split())
    files = {"node.yaml": NODE, "own/node.crt": RENEWED, DEFAULT: UNRENEWED}
    assert inspect("linux", None, files)["state"] == State.NOT_RENEWED.value


def test_ps_lists_only_running_nodes():
    module = Module({})
    lines = [f"billet node {arguments}" for arguments in (*NOT_NODES, "--enroll=false --config a=b c.yaml")]
    module.run_command = lambda _: (0, "\n".join(["", *lines]), "")
    assert node_sources.listed_by_ps(module, "") == [node_sources.Source("a=b c.yaml")]


def test_other_processes_are_no_nodes():
    start("billet", "server", "--config", "node.yaml")
    start("billet", "nodes", "pending", "--config", "node.yaml")
    start("/usr/bin/env", "node", "--config", "node.yaml")
    start()
    assert inspect("linux", None, {PACKAGED: SERVER, "node.yaml": NODE})["state"] == State.NOT_A_NODE.value


@pytest.mark.parametrize("proc", ["/proc", "missing"], ids=["Linux", "ps"])
def test_a_real_process_is_found(proc, monkeypatch):
    monkeypatch.setattr(node_sources, "PROC", proc)
    Path("node").write_text("echo; read line")
    config = str(Path("my node.yaml").absolute())
    # The playbook tests run at the same time, and would take a process whose name begins with billet for their node.
    command = ["stand-in", "node", "--config", config]
    with subprocess.Popen(command, executable="sh", stdin=subprocess.PIPE, stdout=subprocess.PIPE) as node:
        # Popen can return before the kernel shows the new program's arguments.
        node.stdout.readline()
        assert config in [source.config for source in node_sources.running_nodes(Module({}), "stand-in")]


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


def test_a_certificate_in_a_closed_directory_is_not_absent(monkeypatch):
    def deny(path):
        raise PermissionError(13, "Permission denied", path)

    monkeypatch.setattr(certificate_info, "read_text", deny)
    report = summarize({"h": Progress.from_result(inspect("linux", None, {PACKAGED: SERVER}))})
    assert f"cannot be read (1): h ({DEFAULT}: Permission denied" in report[1]
    assert "set ansible_become=true" in report[1]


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
    write({"both.pem": key_pem(NEW.key) + NEW.pem})
    result = certificate_info.read(Module(dict.fromkeys(("cert", "ca", "key"), "both.pem") | {"root": ""}))
    pem = NEW.pem.strip()
    paths = dict.fromkeys(("cert_path", "ca_path", "key_path"), "both.pem")
    findings = {"chain": [], "links": [], "malformed": ["both.pem"], "key_mode": 0o600}
    assert result == {"cert": pem, "ca": pem, "loadable_ca": pem, **paths, **findings}
