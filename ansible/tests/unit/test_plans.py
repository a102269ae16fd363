from dataclasses import replace
from itertools import product

import pytest
from support import controller

from plugins.module_utils.errors import Refusal
from plugins.module_utils.unit import ABSENT, STOPPED
from plugins.plugin_utils.plans import must_answer, order_restarts, plan_retirement, plan_rotation

BOTH = "new+old"


def pair(a, b, store, loaded=(None, None), **fields):
    return [
        controller("a", a, store, loaded_overlap=loaded[0], **fields),
        controller("b", b, store, loaded_overlap=loaded[1], **fields),
    ]


def steps(plan):
    return tuple(" ".join(host_steps) for host_steps in plan.steps.values())


ROTATIONS = {
    "not begun": (pair("old", "old", "old"), "rotate publish restart", "adopt restart"),
    "rotated": (pair(BOTH, "old", "old"), "publish restart", "adopt restart"),
    "rotated before a failover": (pair("old", BOTH, "old"), "adopt restart", "publish restart"),
    "published": (pair(BOTH, "old", BOTH), "restart", "adopt restart"),
    "only the store has rotated": (pair("old", "old", BOTH), "adopt restart", "adopt restart"),
    "adopted": (pair(BOTH, BOTH, BOTH), "restart", "restart"),
    "standby restarted": (pair(BOTH, BOTH, BOTH, (None, "new")), "restart", ""),
    "record of an undone rotation": (pair(BOTH, BOTH, BOTH, ("undone", "new")), "restart", ""),
    "files restored after the restart": (pair(BOTH, "old", BOTH, ("new", "new")), "", "adopt restart"),
    "finished": (pair(BOTH, BOTH, BOTH, ("new", "new")), "", ""),
}


@pytest.mark.parametrize(("controllers", "a", "b"), ROTATIONS.values(), ids=ROTATIONS)
def test_rotation_does_what_remains(controllers, a, b):
    plan = plan_rotation(controllers, "old", {"a"})
    assert steps(plan) == (a, b)
    assert (plan.signer, plan.signer_certificate) == ("old", "PEM of old")


RETIREMENTS = {
    "not begun": (pair(BOTH, BOTH, BOTH, ("new", "new")), "retire publish restart", "retire restart"),
    "rotated by hand": (pair(BOTH, BOTH, BOTH), "record retire publish restart", "record retire restart"),
    "one has retired": (pair("new", BOTH, BOTH, ("new", "new")), "publish restart", "retire restart"),
    "billet has published": (pair("new", BOTH, "new", ("new", "new")), "restart", "retire restart"),
    "published": (pair("new", "new", "new", ("new", "new")), "restart", "restart"),
    "standby restarted": (pair("new", "new", "new", ("new", None)), "restart", ""),
    "finished": (pair("new", "new", "new"), "", ""),
}


@pytest.mark.parametrize("fingerprint", ["old", "new"])
@pytest.mark.parametrize(("controllers", "a", "b"), RETIREMENTS.values(), ids=RETIREMENTS)
def test_retirement_does_what_remains(controllers, a, b, fingerprint):
    plan = plan_retirement(controllers, fingerprint, {"a"})
    assert steps(plan) == (a, b)
    assert (plan.signer, plan.signer_certificate) == ("new", "PEM of new")


@pytest.mark.parametrize(
    ("planner", "controllers", "fingerprint", "reason"),
    [
        (plan_rotation, pair(BOTH, BOTH, BOTH), "new", "was not retired yet"),
        (plan_rotation, pair("new", "new", BOTH), "new", "was not retired yet"),
        (plan_rotation, pair(BOTH, "other+old", "old"), "old", "or the same rotation away"),
        (plan_rotation, pair("old", "other", "old"), "old", "b holds other and finds old"),
        (plan_rotation, pair("old", "old", "other"), "old", "a holds old and finds other"),
        (plan_rotation, pair("new", "new", "new"), "old", "move the pin"),
        (plan_retirement, pair(BOTH, "old", BOTH), "old", "run billetdev.authority.rotate again"),
        (plan_retirement, pair(BOTH, BOTH, "old"), "old", "run billetdev.authority.rotate again"),
        (plan_retirement, pair(BOTH, "new+other", BOTH), "new", "must hold the same authority"),
        (plan_retirement, pair(BOTH, BOTH, BOTH), "other", "neither the new nor the previous"),
    ],
)
def test_copies_that_disagree_are_refused(planner, controllers, fingerprint, reason):
    with pytest.raises(Refusal, match=reason):
        planner(controllers, fingerprint, {"a"})


SUSPECTS = {
    "fingerprint": "authority_fingerprint matches no controller and not the store.",
    "hosts": "Check that the inventory",
    "store": "Check authority_store and authority_region.",
    "all": "Check that authority.json and the inventory",
}
SLIPS = {
    "another deployment's fingerprint": (pair(BOTH, BOTH, BOTH), "other", "fingerprint"),
    "and an interrupted rotation": (pair(BOTH, "old", BOTH), "other", "fingerprint"),
    "another deployment's inventory": (pair("other", "other", BOTH), "new", "hosts"),
    "whose rotation is unfinished": (pair("next+other", "next+other", "old"), "old", "hosts"),
    "one wrong state directory": (pair(BOTH, "other", BOTH), "new", "hosts"),
    "another deployment's store": (pair(BOTH, BOTH, "other"), "new", "store"),
    "which is in an overlap": (pair("old", "old", "next+other"), "old", "store"),
    "no two inputs agree": (pair("old", "old", "next"), "other", "all"),
    "the controllers disagree": (pair("new", "old", "new"), "old", "all"),
}


@pytest.mark.parametrize("planner", [plan_rotation, plan_retirement])
@pytest.mark.parametrize(("controllers", "fingerprint", "suspect"), SLIPS.values(), ids=SLIPS)
def test_a_wrong_input_is_named_in_place_of_any_other_playbook(planner, controllers, fingerprint, suspect):
    with pytest.raises(Refusal) as refusal:
        planner(controllers, fingerprint, {"a"})
    assert [name for name, text in SUSPECTS.items() if text in str(refusal.value)] == [suspect]
    assert "billetdev.authority." not in str(refusal.value)


@pytest.mark.parametrize("store", ["secrets_manager=billet", "ssm_parameter=/billet", "file=/mnt/authority.json"])
@pytest.mark.parametrize(
    ("planner", "copies", "fingerprint", "store_may_be_behind"),
    [
        (plan_retirement, (BOTH, BOTH, "old"), "new", True),
        (plan_retirement, ("new", "new", "old"), "new", True),
        (plan_retirement, ("next+new", "next+new", BOTH), "next", True),
        (plan_rotation, ("new", "new", BOTH), "new", True),
        (plan_rotation, ("new", "new", "old"), "new", True),
        (plan_retirement, (BOTH, "old", BOTH), "old", False),
        (plan_retirement, (BOTH, BOTH, BOTH), "other", False),
        (plan_rotation, (BOTH, BOTH, BOTH), "new", False),
        (plan_rotation, (BOTH, BOTH, "new"), "new", False),
    ],
)
def test_a_store_that_may_lag_is_read_again_before_any_other_remedy(
    planner, copies, fingerprint, store_may_be_behind, store
):
    controllers = [replace(c, store=store) for c in pair(*copies)]
    with pytest.raises(Refusal) as refusal:
        planner(controllers, fingerprint, {"a"})
    advice = str(refusal.value).rpartition(" in the store. ")[2]
    assert advice.startswith("AWS may be lagging") is (store_may_be_behind and not store.startswith("file="))


def test_retire_advises_rotate_only_while_a_rotation_is_unfinished():
    """Without an overlap, rotate would start a new rotation."""
    every_copy = ["old", BOTH, "new", "next+new", "other"]
    for *copies, fingerprint in product(every_copy, every_copy, every_copy, ["old", "new"]):
        message = ""
        try:
            plan_retirement(pair(*copies), fingerprint, {"a"})
        except Refusal as refusal:
            message = str(refusal)
        unfinished = set(copies) == {"old", BOTH} or (set(copies) == {"new", "next+new"} and fingerprint == "new")
        assert ("billetdev.authority.rotate" in message) is unfinished, copies


@pytest.mark.parametrize(
    ("controllers", "expected"),
    [
        (pair("old", "old", "old", presented="leaf"), True),
        (pair("old", "old", "old", unit_state=ABSENT), False),
        (pair(BOTH, BOTH, BOTH, unit_state=ABSENT), True),
        (pair(BOTH, BOTH, BOTH, unit_state=ABSENT, listen=None), False),
        (pair(BOTH, BOTH, BOTH, unit_state=STOPPED), False),
    ],
)
def test_a_server_must_answer_if_it_did_or_may_have_died_unseen(controllers, expected):
    assert must_answer(plan_rotation(controllers, "old", {"a"}), controllers) is expected


def test_the_active_controller_restarts_last():
    restarts = order_restarts(plan_rotation([controller(name) for name in "abc"], "old", {"b"}))
    assert [(r["host"], r["role"], r["later"]) for r in restarts] == [
        ("a", "standby", ["c", "b"]),
        ("c", "standby", ["b"]),
        ("b", "active controller", []),
    ]
    assert restarts[0]["failure_advice"].endswith("Not restarted: c, b.")
    assert restarts[2]["failure_advice"].endswith("No other restart was due.")
