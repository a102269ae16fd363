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
        (plan_rotation, pair("new", "new", "new"), "old", "If authority_fingerprint is out of date"),
        (plan_retirement, pair(BOTH, "old", BOTH), "old", "run billetdev.authority.rotate again"),
        (plan_retirement, pair(BOTH, BOTH, "old"), "old", "run billetdev.authority.rotate again"),
        (plan_retirement, pair(BOTH, "new+other", BOTH), "new", "must hold the same authority"),
        (plan_retirement, pair(BOTH, BOTH, BOTH), "other", "neither the new nor the previous"),
    ],
)
def test_copies_that_disagree_are_refused(planner, controllers, fingerprint, reason):
    with pytest.raises(Refusal, match=reason):
        planner(controllers, fingerprint, {"a"})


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
