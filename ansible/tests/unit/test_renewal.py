import pytest
from support import DAY, INSTALLED, NEW, NOW, OLD, run_action

from plugins.action.node_info import judge_renewal
from plugins.plugin_utils.node_files import NodeFiles
from plugins.plugin_utils.renewal import REMEDIES, RESTART_REMINDER, Progress, State, summarize

BOTH = NEW.pem + OLD.pem
GARBLED = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
NODES = {
    "renewed": (NEW.issue(), BOTH, State.READY),
    "trusts only the new authority": (NEW.issue(), NEW.pem, State.READY),
    "followed by its chain": (NEW.issue() + NEW.pem, BOTH, State.READY),
    "CRLF": (NEW.issue().replace("\n", "\r\n"), BOTH.replace("\n", "\r\n"), State.READY),
    "old certificate": (OLD.issue(), BOTH, State.NOT_RENEWED),
    "old certificate before a new one": (OLD.issue() + NEW.issue(), BOTH, State.NOT_RENEWED),
    "old bundle": (NEW.issue(), OLD.pem, State.DISTRUSTS),
    "empty bundle": (NEW.issue(), "", State.DISTRUSTS),
    "expired": (NEW.issue(NOW - 2 * DAY, NOW - DAY), BOTH, State.EXPIRED),
    "old and expired": (OLD.issue(NOW - 2 * DAY, NOW - DAY), BOTH, State.EXPIRED),
    "not yet valid": (NEW.issue(NOW + DAY, NOW + 2 * DAY), BOTH, State.NOT_YET_VALID),
    "other deployment": (OLD.issue(subject="CN=n1,O=theirs"), BOTH, State.OTHER_DEPLOYMENT),
    "no deployment": (OLD.issue(subject="CN=n1"), BOTH, State.NOT_RENEWED),
    "empty certificate": ("", BOTH, State.UNREADABLE),
    "garbled certificate": (GARBLED, BOTH, State.UNREADABLE),
    "garbled bundle": (NEW.issue(), GARBLED, State.DISTRUSTS),
}


@pytest.mark.parametrize(("cert", "ca", "state"), NODES.values(), ids=NODES)
def test_a_node_is_ready_if_it_holds_and_trusts_the_new_authority(cert, ca, state):
    assert judge_renewal(NodeFiles("node.crt", cert=cert, ca=ca, loadable_ca=ca), NEW.pem, NOW).state is state


def test_every_other_state_blocks_the_retirement():
    assert set(State) - set(REMEDIES) == {State.READY, State.NOT_A_NODE, State.GIVEN_UP, State.NOT_NEEDED}


def test_a_large_fleet_takes_one_line_for_each_state():
    progress = {f"n{i:03}": Progress(State.NOT_CHECKED) for i in range(492)}
    progress |= {"a": Progress(State.NOT_A_NODE), "c": Progress(State.FAILED, "x\n" * 999)}
    progress["b"] = Progress(State.READY, read=("billet.yaml", "node.crt"))
    assert summarize(progress) == [
        "1 of 494 nodes are ready.",
        f"failed (1): c ({'x ' * 100}). Correct the failure.",
        "was not checked (492): n000, n001, n002, n003, n004 and 487 more. Remove --limit.",
        "not a node (1): a.",
        f"ready (1): b (billet.yaml, node.crt). {RESTART_REMINDER}",
    ]


def test_only_the_running_nodes_are_told_to_wait():
    (_, line, _) = summarize({host: Progress(State.NOT_RENEWED, running=host == "b") for host in "abc"})
    assert line.startswith("has not renewed (3): a, b, c. Wait for the renewal on b, or issue")
    assert "No running node uses the certificate on a, c, so" in line


@pytest.mark.parametrize("running", [True, False])
@pytest.mark.parametrize("state", REMEDIES)
def test_advice_to_issue_a_certificate_names_the_recipe(state, running):
    (_, advice, *rest) = summarize({"n1": Progress(state, running=running)})
    assert ("#issue-a-node-certificate" in "".join(rest)) is ("issue a" in advice.lower())
    assert ("revoked node" in "".join(rest)) is ("issue a" in advice.lower())


def found(state, **fields):
    return Progress(state).as_result() | {"listed": True} | fields


READY, SERVER = found(State.READY), found(State.NOT_A_NODE, listed=False)
POOL = SERVER | {"has_pool": True}


def check_nodes(a, n1, abandoned=(), admissions=None, doubtful=(), **variables):
    return run_action(
        "check_nodes",
        {
            "groups": {"all": ["a", "n1"]},
            "hostvars": {
                "a": {"_authority_node": a, "_authority_admissions": admissions, **INSTALLED},
                "n1": {"_authority_node": n1},
            },
            **variables,
        },
        plan={"active": "a", "restarts": ["a"], "steps": {"a": {}}},
        hosts=["a", "n1"],
        doubtful=doubtful,
        unloadable=[],
        abandoned=abandoned,
    )


@pytest.mark.parametrize(
    ("a", "n1", "variables", "reason"),
    [
        (SERVER, found(State.NOT_RENEWED), {}, "has not renewed (1): n1."),
        (SERVER, None, {"ansible_limit": "a"}, "was not checked (1): n1. Remove --limit."),
        (SERVER, None, {}, "unreachable in an earlier play (1): n1."),
        (SERVER, {"unreachable": True, "msg": "no route"}, {}, "is unreachable (1): n1 (no route)"),
        (SERVER, {"skipped": True}, {}, "failed (1): n1"),
        (SERVER, found(State.NOT_A_NODE), {}, "The inventory has no nodes"),
        (found(State.READY, listed=False), found(State.NOT_A_NODE), {}, "The inventory has no nodes"),
        (found(State.NOT_RENEWED, listed=False), SERVER, {"authority_no_nodes": True}, "has not renewed (1): a."),
        (SERVER, READY, {"abandoned": ["typo"]}, "names typo, which is not a node"),
        (POOL, READY, {}, "server.pool is set on a"),
        (POOL, READY, {"authority_pool_ready": "false"}, "server.pool is set on a"),
    ],
)
def test_the_retirement_is_refused_with_the_reason(a, n1, variables, reason):
    result = check_nodes(a, n1, **variables)
    assert not result["passed"]
    assert reason in " ".join([result["msg"], *result.get("report", [])])


@pytest.mark.parametrize(
    ("a", "n1", "variables"),
    [
        (SERVER, READY, {}),
        (SERVER, found(State.READY, listed=False), {}),
        (SERVER, None, {"abandoned": ["n1"]}),
        (SERVER, SERVER, {"authority_no_nodes": "true"}),
        (POOL, READY, {"authority_pool_ready": "true"}),
    ],
)
def test_the_retirement_passes_if_every_node_is_accounted_for(a, n1, variables):
    assert check_nodes(a, n1, **variables)["passed"]


@pytest.mark.parametrize(
    ("admissions", "warning"),
    [
        ({"admitted": ["node-1", "gone", "by-hand"]}, "no host showed a certificate (2): by-hand, gone."),
        ({"failed": False, "msg": "no DSN"}, "could not be read (a: no DSN)"),
        ({"skipped": True}, "could not be read (billet runs on no controller)"),
    ],
)
def test_an_admitted_node_that_no_host_showed_only_warns(admissions, warning):
    result = check_nodes(SERVER, found(State.READY, names=["node-1"]), admissions=admissions)
    assert result["passed"]
    assert warning in result["report"][-1]


@pytest.mark.parametrize("state", [State.READY, State.NOT_RENEWED])
def test_a_node_is_known_by_the_name_in_its_certificate(state):
    result = check_nodes(SERVER, found(state, names=["node-1"]), admissions={"admitted": ["node-1"]})
    assert "Warning" not in str(result["report"])


@pytest.mark.parametrize(
    ("n1", "passed"), [(None, True), ({"unreachable": True}, True), (found(State.NOT_RENEWED), False)]
)
def test_a_host_that_may_not_be_a_node_stops_the_run_only_on_evidence(n1, passed):
    result = check_nodes(READY, n1, doubtful=["n1"], admissions={"admitted": []})
    assert result["passed"] is passed
    assert ("cannot be computed: n1." in result["report"][-1]) is passed
