"""Hosts that retire does not inspect, and admitted nodes that no host showed."""

import pytest
from support import INSTALLED, run_action

from plugins.plugin_utils.renewal import Progress, State

NODE = {"billet_config": {"node": {}}}
COMPUTED = {"billet_config": "{{ role_config }}"}
READY = Progress(State.READY, names=("n1",)).as_result()
SERVER = Progress(State.NOT_A_NODE).as_result() | {"listed": False}

pytestmark = pytest.mark.usefixtures("vaults")


def retire(others, admissions, abandoned=(), n1=READY, standby=None):
    """Runs both actions on the controller a, the node n1 and the other hosts, which are in no group."""
    hostvars = {
        "a": {"_authority_node": SERVER, "_authority_admissions": admissions, **INSTALLED},
        "n1": {"_authority_node": n1},
        **others,
    }
    controllers = ["a", "b"] if standby else ["a"]
    if standby:
        hostvars["b"] = {"_authority_node": SERVER, "_authority_admissions": standby, **INSTALLED}
    variables = {"hostvars": hostvars, "groups": {"all": list(hostvars), "ours": [*controllers, "n1"]}}
    found = run_action("find_nodes", variables, groups=["ours"])
    candidates = {key: found[key] for key in ("hosts", "doubtful", "unloadable")}
    plan = {"active": "a", "restarts": ["a"], "steps": dict.fromkeys(controllers)}
    return run_action("check_nodes", variables, plan=plan, abandoned=abandoned, **candidates)


def admitted(*names):
    return {"admitted": ["n1", *names]}


def warnings(result):
    return [line for line in result["report"] if line.startswith("Warning: ")]


def test_hosts_whose_variables_cannot_be_loaded_share_one_short_warning():
    result = retire({f"vault{i}": {} for i in range(200)}, admitted())
    assert result["passed"]
    (warning,) = warnings(result)
    assert "cannot be loaded (200): vault0, vault1, vault2, vault3, vault4 and 195 more." in warning
    assert "hunter2" not in str(result)


def test_an_unreachable_node_is_refused_beside_a_host_that_cannot_be_loaded():
    result = retire(
        {"vault": {}, "gpu": NODE | {"_authority_node": {"unreachable": True, "msg": "no route"}}}, admitted()
    )
    assert not result["passed"]
    assert "is unreachable (1): gpu (no route). Restore access." in result["report"]


def test_a_host_that_cannot_be_loaded_can_be_given_up():
    result = retire({"vault": {}}, admitted(), abandoned=["vault"])
    assert result["passed"]
    assert "given up (1): vault." in result["report"]
    assert not warnings(result)


# Each value is paired with whether it suggests a node.
READABLE = [
    ({}, False),
    ({"billet_config": None}, False),
    ({"billet_config": {"server": {"listen": "{{ vault_listen }}"}}}, False),
    ({"billet_config": "{{ other }}", "other": {"server": {}}}, False),
    (NODE, True),
    ({"billet_config": {"node": {"name": "{{ vault_name }}"}}}, True),
    ({"billet_config": {"node": "{{ vault_node }}"}}, True),
    ({"billet_config": "{{ other }}", "other": {"node": {}}}, True),
    ({"billet_config": "{{ vault_config }}"}, True),
    ({"group_vars/all": COMPUTED}, False),
    ({"group_vars/all": COMPUTED, "role_config": {"server": {}}}, False),
    ({"group_vars/all": COMPUTED, "role_config": {"node": {}}}, True),
    ({"group_vars/all": COMPUTED, **COMPUTED}, True),
    ({"group_vars/all": NODE}, True),
]
LISTS = [
    (admitted(), False),
    ({"admitted": []}, True),
    (admitted("vault"), True),
    (admitted("another-name"), True),
    ({"msg": "no DSN"}, True),
    ({"skipped": True}, True),
]


@pytest.mark.parametrize("abandoned", [[], ["vault"]])
@pytest.mark.parametrize(("admissions", "list_suggests"), LISTS)
@pytest.mark.parametrize(("readable", "config_suggests"), READABLE)
def test_a_host_that_cannot_be_loaded_is_skipped_only_if_nothing_suggests_a_node(
    readable, config_suggests, admissions, list_suggests, abandoned
):
    result = retire({"vault": readable}, admissions, abandoned)
    assert result["passed"] is (bool(abandoned) or not (config_suggests or list_suggests))
    assert "hunter2" not in str(result)
    if not result["passed"]:
        message = result["msg"]
        for part in ("cannot be loaded (1): vault.", "vault password", "repair", "authority_abandoned_nodes"):
            assert part in message
        assert message.endswith("ca-repair.md#revoke-a-node")
        assert ("billet_config has a node section" in message) is config_suggests
        assert ("revoke its node" in message) is (len(admissions.get("admitted", [])) > 1)
        assert ("lacks nodes" in message) is (admissions == {"admitted": []})
        assert ("could not be read" in message) is ("admitted" not in admissions)


@pytest.mark.parametrize("abandoned", [[], ["r1"]])
@pytest.mark.parametrize(("admissions", "list_suggests"), [*LISTS, (admitted("r1"), True)])
@pytest.mark.parametrize("answer", [None, {"unreachable": True}, {"failed": True}, {"skipped": True}, SERVER])
def test_a_host_that_could_not_be_asked_is_skipped_only_if_every_admitted_node_was_seen(
    answer, admissions, list_suggests, abandoned
):
    result = retire({"r1": COMPUTED | {"_authority_node": answer}}, admissions, abandoned)
    assert result["passed"] is (bool(abandoned) or answer is SERVER or not list_suggests)
    if not result["passed"]:
        assert "could not be inspected (1): r1." in result["msg"]
        assert "not a node (1): a." in result["report"]


# The controllers' lists, each paired with whether the lists together have a row for the node n2.
ROWS = {
    "approved": (admitted("n2"), admitted("n2"), True),
    "approved by the other controller": (admitted(), {"admitted": ["n2"]}, True),
    "denied or pending": (admitted() | {"unapproved": ["n2"]}, {"skipped": True}, True),
    "restored from an older backup": (admitted(), admitted(), False),
    "on a stopped controller": (admitted(), {"skipped": True}, False),
    "only a different node is denied": (admitted() | {"unapproved": ["n3"]}, {"admitted": []}, False),
}
# What the host x showed, paired with whether that is the certificate of n2.
SHOWN = {
    "ready": (Progress(State.READY, names=("n2",)), True),
    "second node of the host": (Progress(State.READY, names=("n1", "n2")), True),
    "not renewed": (Progress(State.NOT_RENEWED, names=("n2",)), True),
    "loopback node": (Progress(State.READY, "needs no certificate"), False),
    "node of a different deployment": (Progress(State.NOT_A_NODE, State.OTHER_DEPLOYMENT.value), False),
}
# Hosts that cannot be inspected, and that nothing else shows to be nodes.
HIDDEN = {"none": {}, "unloadable": {"vault": {"group_vars/all": COMPUTED}}, "unasked": {"r1": COMPUTED}}


@pytest.mark.parametrize("given_up", ["nothing", "x", "hidden"])
@pytest.mark.parametrize("hidden", HIDDEN.values(), ids=HIDDEN)
@pytest.mark.parametrize(("shown", "shows_n2"), SHOWN.values(), ids=SHOWN)
@pytest.mark.parametrize(("active", "standby", "has_row"), ROWS.values(), ids=ROWS)
def test_a_list_that_lacks_an_inspected_node_vouches_for_no_host(
    active, standby, has_row, shown, shows_n2, hidden, given_up
):
    abandoned = {"nothing": [], "x": ["x"], "hidden": list(hidden)}[given_up]
    x = {"billet_config": {"node": {"name": "n2"}}, "_authority_node": shown.as_result()}
    result = retire({"x": x, **hidden}, active, abandoned, standby=standby)

    skips_a_host = bool(hidden) and given_up != "hidden"
    incomplete = given_up != "x" and shows_n2 and not has_row
    unseen = given_up != "x" and not shows_n2 and "n2" in active["admitted"] + standby.get("admitted", [])
    unrenewed = given_up != "x" and shown.state is State.NOT_RENEWED
    assert result["passed"] is not (unrenewed or (skips_a_host and (incomplete or unseen)))
    assert ("lacks nodes that retire inspected (1): n2." in result.get("msg", "")) is (skips_a_host and incomplete)


def test_an_unreadable_list_is_not_also_called_incomplete():
    message = retire({"vault": {}}, {"admitted": []}, standby={"msg": "no DSN"})["msg"]
    assert "could not be read" in message
    assert "lacks nodes" not in message


@pytest.mark.parametrize(("host", "passed"), [("r2", True), ("x.example.com", False)])
def test_a_node_that_is_given_up_is_not_sought_on_a_host_of_another_name(host, passed):
    assert retire({"x": NODE, host: COMPUTED}, admitted("x"), abandoned=["x"])["passed"] is passed


@pytest.mark.parametrize(
    ("host", "variables", "node", "passed"),
    [
        ("x", NODE, "x", True),
        ("x.example.com", NODE, "x", True),
        ("x", {"billet_config": {"node": {"name": "y"}}}, "y", True),
        ("vault1", {}, "vault1", True),
        ("vault1", {"billet_config": {"node": {"name": "y"}}}, "y", True),
        ("x", NODE, "y", False),
        ("vault1", NODE, "y", False),
        ("vault.example.com", NODE, "vault", False),
    ],
)
def test_a_host_that_is_given_up_accounts_only_for_its_own_node(host, variables, node, passed):
    assert retire({host: variables, "vault": {}}, admitted(node), abandoned=[host])["passed"] is passed


def test_an_unrelated_host_is_not_blamed_for_another_hosts_refusal():
    assert "cannot be loaded (1): vault1." in retire({"vault1": NODE, "vault2": {}}, admitted())["msg"]
    assert "cannot be loaded" not in retire({"vault": {}}, admitted(), n1={"unreachable": True})["msg"]


def test_an_inventory_whose_only_node_cannot_be_loaded_has_nodes():
    result = retire({"vault": NODE}, {"admitted": []}, n1=SERVER)
    assert "may be nodes" in result["msg"]
    assert "authority_no_nodes" not in result["msg"]


def test_an_inventory_without_nodes_names_the_hosts_that_cannot_be_loaded():
    result = retire({"vault": {}}, admitted(), n1=SERVER)
    assert not result["passed"]
    assert "cannot be loaded (1): vault." in result["msg"]


def test_the_count_stands_alone_if_every_admitted_node_was_seen():
    result = retire({"db": {}}, admitted())
    assert (result["report"][0], warnings(result), result["reminders"]) == ("1 of 1 nodes are ready.", [], [])


def test_the_count_is_followed_by_the_first_unseen_nodes_and_the_reminder_names_all():
    result = retire({}, admitted(*"bcdefgh"))
    assert result["passed"]
    assert result["report"][0].startswith("1 of 1 nodes are ready. billet has admitted")
    assert result["report"][0].endswith("(7): b, c, d, e, f and 2 more.")
    for (line,) in (warnings(result), result["reminders"]):
        assert "(7): b, c, d, e, f, g, h." in line
        assert "revoke its node" in line


@pytest.mark.parametrize(
    ("host", "variables", "abandoned"),
    [
        ("x", NODE, True),
        ("x", NODE, False),
        ("x", {}, False),
        ("x.example.com", NODE, True),
        ("x.example.com", {}, False),
        ("192.0.2.1", {"billet_config": {"node": {"name": "x"}}}, True),
        ("x", {"billet_config": {"node": {"name": "{{ ansible_facts.hostname }}"}}}, True),
    ],
)
def test_only_a_node_outside_the_inventory_is_to_be_added(host, variables, abandoned):
    def warning(*names):
        (line,) = warnings(retire({host: variables}, admitted(*names), abandoned=[host] if abandoned else []))
        return line

    assert "Add " not in warning("x")
    assert ("In the inventory, but not inspected: x." in warning("x")) is (not variables)
    assert "under another name: stranger. " in warning("x", "stranger")


@pytest.mark.parametrize("admissions", [{"msg": "no DSN"}, {"skipped": True}])
def test_an_unreadable_list_qualifies_the_count_and_names_the_dsn(admissions):
    result = retire({}, admissions)
    assert result["passed"]
    assert result["report"][0] == "1 of 1 nodes are ready. The list of admitted nodes could not be read."
    for (line,) in (warnings(result), result["reminders"]):
        assert "needs the DSN in /etc/billet/server.env" in line
