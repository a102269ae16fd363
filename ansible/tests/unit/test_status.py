"""The report of the playbook status, and what the playbook asks a controller."""

import json
from pathlib import Path
from types import SimpleNamespace

import pytest
from hosts import write
from support import INSTALLED, NEW, OLD, run_action

from plugins.action.report_status import CLOSING
from plugins.module_utils.host_command import TARGET_ARGUMENT
from plugins.modules import status_info
from plugins.plugin_utils.certificates import fingerprint, parse
from plugins.plugin_utils.renewal import Progress, State

pytestmark = pytest.mark.usefixtures("vaults")

UNREACHABLE = {"unreachable": True, "msg": "no route"}
SKIPPED = {"skipped": True}
SERVER = Progress(State.NOT_A_NODE).as_result()
NODE_CONFIG = {"billet_config": {"node": {}}}
COMPUTED = {"billet_config": "{{ role_config }}"}


def controller(admitted=("n1",), authorities=(OLD.pem,), **variables):
    answer = {"exit_status": 0, "output": "Outcome: agree", "authorities": authorities}
    return {
        "_authority_status": answer,
        "_authority_node": SERVER,
        "_authority_admissions": {"admitted": admitted},
        **INSTALLED,
        **variables,
    }


def node(name, *signers, state=State.READY, bundle=NEW.pem + OLD.pem, **findings):
    findings = {"ca": bundle, "loadable_ca": bundle} | findings
    files = [{"path": f"{s}.crt", "cert": {"OLD": OLD, "NEW": NEW}[s].issue(), **findings} for s in signers]
    return {
        name: {"_authority_node": Progress(state, names=(name,)).as_result() | {"signers": signers, "files": files}}
    }


def status(hosts, abandoned=(), **variables):
    """Reports on the controller a, the node n1 and the hosts. The groups hold a, b and each name that begins with n."""
    hostvars = {"a": controller(), **node("n1", "OLD"), **hosts}
    controllers = [host for host in ("a", "b") if host in hostvars]
    grouped = [*controllers, *(host for host in hostvars if host.startswith("n"))]
    variables |= {"hostvars": hostvars, "groups": {"all": list(hostvars), "ours": grouped}}
    found = run_action("find_nodes", variables, groups=["ours"])
    candidates = {key: found[key] for key in ("hosts", "doubtful", "unloadable")}
    return run_action("report_status", variables, controllers=controllers, abandoned=abandoned, **candidates)


def checked(what):
    return f"Checked the files of {what}, but not revocation or the files' owners."


def cut_off(controllers, finding):
    return f"Cannot connect to {controllers} after billet's next start, because {finding}."


def lines(result, start):
    return [line for line in result["report"] if line.startswith(start)]


def test_the_report_has_each_controllers_output_and_each_signers_nodes():
    nodes = node("n1", "NEW") | node("n2", "NEW", "OLD") | node("n3")
    for number in range(10, 17):
        nodes |= node(f"n{number}", "OLD")
    damaged = controller(
        _authority_status={"exit_status": 1, "output": "Error: damaged\n\n  Published: NEW", "unchecked": "REASON"}
    )
    result = status(nodes | {"a": controller(list(nodes)), "b": damaged}, authority_fingerprint="OLD\n")
    assert result["report"] == [
        "Controller a, exit status 0:",
        "    Outcome: agree",
        "Controller b, exit status 1:",
        "    Error: damaged",
        "      Published: NEW",
        "authority_fingerprint: OLD",
        "Signed by OLD (8): n10, n11, n12, n13, n14 and 3 more.",
        "Signed by NEW (2): n1, n2.",
        "Without need of a certificate (1): n3.",
        checked("10 nodes against a"),
        cut_off("a", "the controller lacks the node's signer (2): n1, n2 (NEW.crt)"),
        "No node was checked against b, because REASON.",
        *CLOSING,
    ]
    assert result["unknown"] == []


def test_a_deployment_may_have_no_node():
    result = status({"a": controller([]), "n1": {"_authority_node": SERVER}})
    assert (result["report"][2:], result["unknown"]) == (
        ["No node was found.", checked("0 nodes against a"), *CLOSING],
        [],
    )


def test_without_a_finding_the_report_says_only_what_was_checked():
    assert status({"b": controller()})["report"][5:] == [checked("1 node against a, b"), *CLOSING]


def test_controllers_that_agree_share_a_finding_which_names_every_node():
    hosts = dict.fromkeys("ab", controller(authorities=[NEW.pem, OLD.pem]))
    for number in range(2, 8):
        hosts |= node(f"n{number}", "NEW", bundle=NEW.pem)
    result = status(hosts)
    cause = f"the node's ca.crt lacks the controller's certificate of {fingerprint(parse(OLD.pem))}"
    assert lines(result, "Cannot") == [cut_off("a, b", f"{cause} (6): n2, n3, n4, n5, n6, n7")]
    assert result["unknown"] == []


@pytest.mark.parametrize("authorities", [[OLD.pem], []], ids=["whole controller", "damaged controller"])
def test_a_node_that_cannot_start_or_hides_its_key_still_counts_under_its_signer(authorities):
    mode, expiry = {State.KEY_MODE.value: "MODE"}, {State.EXPIRED.value: "DATE"}
    hosts = node("n1", "OLD", faults=mode) | node("n2", "OLD", faults=mode | expiry, key_unchecked="denied")
    result = status(hosts | {"a": controller(list(hosts), authorities)})
    assert lines(result, ("Signed", "Cannot", "The key")) == [
        "Signed by OLD (2): n1, n2.",
        f"Cannot start (2): n1, n2. The node {State.KEY_MODE.value} (MODE). Give the key mode 0600.",
        "Cannot start (1): n2. The node has an expired certificate (DATE).",
        "The key was not checked (1): n2 (denied).",
    ]
    assert result["unknown"] == []


@pytest.mark.parametrize("loadable", [NEW.pem, OLD.pem], ids=["the server's signer", "the node's signer"])
def test_a_certificate_that_billet_skips_is_not_called_missing(loadable):
    result = status(node("n1", "NEW", loadable_ca=loadable) | {"a": controller(authorities=[NEW.pem, OLD.pem])})
    assert lines(result, "Cannot") == [cut_off("a", f"the node's ca.crt {State.MALFORMED.value} (1): n1")]


def test_a_certificate_that_cannot_be_parsed_leaves_the_nodes_unchecked():
    result = status({"a": controller(authorities=["not a certificate"])})
    unchecked = (
        "No node was checked against a, because Ansible cannot parse a certificate of the controller or of a node."
    )
    assert (result["report"][3:], result["unknown"]) == ([unchecked, *CLOSING], [])


SILENT = {
    "unreachable": (
        controller(_authority_status=UNREACHABLE, _authority_node=UNREACHABLE),
        {},
        "is unreachable (no route)",
    ),
    "without the binary": (
        controller(_authority_status={"failed": True, "msg": "no binary"}),
        {},
        "failed (no binary)",
    ),
    "given up": (controller(_authority_status=UNREACHABLE), {"abandoned": ["a"]}, "is unreachable (no route)"),
    "excluded": ({}, {"ansible_limit": "!a"}, "was not checked"),
    "refused variables": ({}, {}, "failed or was unreachable in an earlier play"),
}


@pytest.mark.parametrize(("a", "variables", "reason"), SILENT.values(), ids=SILENT)
def test_a_silent_controller_is_unknown_and_hides_no_other_host(a, variables, reason):
    result = status({"a": a, "b": controller()}, **variables)
    assert result["report"][:6] == [
        "Controller b, exit status 0:",
        "    Outcome: agree",
        "Signed by OLD (1): n1.",
        f"Unknown: a {reason}",
        checked("1 node against b"),
        "No node was checked against a, because the controller did not answer.",
    ]
    assert result["unknown"] == ["a"]


KNOWN = (State.READY, State.NOT_A_NODE, State.GIVEN_UP)


@pytest.mark.parametrize("state", [state for state in State if state not in KNOWN])
def test_a_node_without_a_known_signer_is_unknown_until_it_is_given_up(state):
    hosts = {"a": controller(["n1", "n2"])} | node("n2", "NEW", state=state)
    result = status(hosts)
    assert lines(result, ("Signed", "Unknown")) == ["Signed by OLD (1): n1.", f"Unknown: n2 {state.value}"]
    assert result["unknown"] == ["n2"]
    result = status(hosts, abandoned=["n2"])
    assert (lines(result, ("Given", "Unknown")), result["unknown"]) == (["Given up, and not asked (1): n2."], [])


# The hosts outside the groups, further admitted nodes, the hosts that are given up, and the unknown hosts.
UNINSPECTED = {
    "nothing suggests a node": ({"vault": {}}, [], [], []),
    "readable variables suggest a node": ({"vault": NODE_CONFIG}, [], [], ["vault"]),
    "an admitted node is missing": ({"vault": {}}, ["gone"], [], ["vault"]),
    "the missing node is given up": ({"vault": {}, "n2": {}}, ["n2"], ["n2"], []),
    "doubtful": ({"db": COMPUTED | {"_authority_node": UNREACHABLE}}, [], [], []),
    "doubtful, and an admitted node is missing": (
        {"db": COMPUTED | {"_authority_node": UNREACHABLE}},
        ["gone"],
        [],
        ["db"],
    ),
}


@pytest.mark.parametrize(("hosts", "admitted", "abandoned", "unknown"), UNINSPECTED.values(), ids=UNINSPECTED)
def test_a_host_that_was_not_inspected_is_unknown_only_if_it_may_be_a_node(hosts, admitted, abandoned, unknown):
    result = status(hosts | {"a": controller(["n1", *admitted])}, abandoned)
    assert result["unknown"] == unknown
    (warning,) = lines(result, "Warning: These hosts were not inspected")
    assert f": {next(iter(hosts))}." in warning
    assert "hunter2" not in str(result)


def test_a_host_that_cannot_be_loaded_can_be_given_up():
    result = status({"vault": NODE_CONFIG}, ["vault"])
    assert (lines(result, ("Given", "Warning")), result["unknown"]) == (["Given up, and not asked (1): vault."], [])


WARNINGS = {
    "pool in billet.yaml": (controller(_authority_node=SERVER | {"has_pool": True}), "server.pool is set on a,"),
    "pool in the inventory": (controller(billet_config={"server": {"pool": {}}}), "server.pool is set on a,"),
    "unlisted node": (controller(["n1", "by-hand"]), "showed a certificate (1): by-hand. Their signers are unknown."),
    "advice for an unlisted node": (controller(["n1", "lost"]), "revoke its node on a. Then clear"),
    "unreadable list": (controller(_authority_admissions={"msg": "no DSN"}), "could not be read (a: no DSN)"),
    "no list": (controller(_authority_admissions=SKIPPED), "could not be read (no controller that answered has"),
}


@pytest.mark.parametrize(("a", "text"), WARNINGS.values(), ids=WARNINGS)
def test_nodes_outside_the_inventory_only_warn(a, text):
    result = status({"a": a})
    (warning,) = lines(result, "Warning: ")
    assert text in warning
    assert result["unknown"] == []


@pytest.mark.parametrize(
    ("unit", "file", "may_list_nodes"),
    [
        ("ActiveState=active", "deployment-id", True),
        ("ActiveState=active", "lost+found", False),
        ("ActiveState=inactive", "deployment-id", False),
        ("unexpected output", "deployment-id", False),
    ],
)
def test_billet_lists_its_nodes_only_beside_a_running_server_with_its_files(tmp_path, unit, file, may_list_nodes):
    Path(tmp_path, file).touch()
    result = ask_controller(tmp_path, unit=unit)
    assert (result["exit_status"], result["output"], result["may_list_nodes"]) == (1, "Error: damaged", may_list_nodes)


def ask_controller(state_dir, unit="", report=""):
    def run_command(words, **_):
        return (
            (0, unit, "") if words[0] == "systemctl" else (1, report if "--json" in words else "", "Error: damaged\n")
        )

    params = {
        "target": dict.fromkeys(TARGET_ARGUMENT["options"], "a") | {"state_dir": str(state_dir)},
        "unit": {"name": "billet-server.service", "settle_seconds": 0, "start_seconds": 0},
    }
    return status_info.read(SimpleNamespace(params=params, get_bin_path=str, run_command=run_command))


def in_stage(stage):
    return json.dumps({"local": {"stage": stage}})


# The command's report, the content of ca-previous.crt, and the authorities or else the reason.
STAGES = {
    "steady": (in_stage("steady"), None, [NEW]),
    "rotating": (in_stage("rotating"), OLD.pem, [NEW, OLD]),
    "retired meanwhile": (in_stage("rotating"), None, "could not be read"),
    "truncated meanwhile": (in_stage("rotating"), "", "could not be read"),
    "empty": (in_stage("absent"), None, "holds no authority"),
    "damaged": (in_stage("unreadable"), OLD.pem, "damaged"),
    "no stage": ('{"outcome": "failed"}', None, "did not read"),
    "no report": ("", None, "did not read"),
}


@pytest.mark.parametrize(("report", "previous", "answer"), STAGES.values(), ids=STAGES)
def test_only_a_whole_controller_returns_its_certificates(tmp_path, report, previous, answer):
    write({tmp_path / "ca/ca.crt": NEW.pem} | ({} if previous is None else {tmp_path / "ca/ca-previous.crt": previous}))
    result = ask_controller(tmp_path, report=report)
    if isinstance(answer, str):
        assert answer in result["unchecked"]
        assert "authorities" not in result
    else:
        assert result["authorities"] == [authority.pem.strip() for authority in answer]
