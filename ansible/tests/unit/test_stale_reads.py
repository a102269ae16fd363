import json
from itertools import chain, repeat
from types import SimpleNamespace

import pytest

from plugins.module_utils.errors import Refusal
from plugins.module_utils.host_command import STALE_READ_PAUSES, TARGET_ARGUMENT
from plugins.modules import controller_info, host_command

ALL_PAUSES = len(STALE_READ_PAUSES)


@pytest.fixture
def pauses(monkeypatch):
    taken = []
    monkeypatch.setattr("time.sleep", taken.append)
    return taken


def module(reads, **params):
    """The store returns the fingerprints in reads, and then repeats the last. None is a failed read."""
    answers = chain(reads, repeat(reads[-1]))

    def run_command(words, **_):
        found = next(answers)
        report = {
            "changed": False,
            "local": {"fingerprint": "new", "previous_fingerprint": "old"},
            "published": {"fingerprint": found} if found else {},
        }
        return int(words[1] != "status" and found != "new"), json.dumps(report), f"found {found}"

    target = dict.fromkeys(TARGET_ARGUMENT["options"], "b")
    return SimpleNamespace(params={"target": target, **params}, run_command=run_command)


def adopt(reads, superseded="old"):
    return host_command.run_until_fresh(
        module(reads, command="adopt", flags={"fingerprint": "new"}, superseded=superseded)
    )


@pytest.mark.parametrize("stale", [0, 1, ALL_PAUSES])
def test_an_adoption_waits_for_the_published_authority(pauses, stale):
    assert adopt(["old"] * stale + ["new"])["published"] == {"fingerprint": "new"}
    assert len(pauses) == stale


@pytest.mark.parametrize(
    ("reads", "superseded", "reason", "waits"),
    [
        (["other"], "old", "found other", 0),
        (["old", "other"], "old", "found other", 1),
        ([None], "old", "found None", 0),
        ([None], None, "found None", 0),
        (["old"], None, "found old", 0),
        (["old"], "old", "after 30 seconds b still finds old", ALL_PAUSES),
    ],
)
def test_an_adoption_waits_for_nothing_else_and_not_for_ever(pauses, reads, superseded, reason, waits):
    with pytest.raises(Refusal, match=reason):
        adopt(reads, superseded)
    assert len(pauses) == waits


@pytest.mark.parametrize(("store", "may_lag"), [("ssm_parameter=/billet", True), ("file=/mnt/authority.json", False)])
@pytest.mark.parametrize("params", [{"superseded": "old"}, {"mismatch_remedy": "Check the variables."}])
def test_an_adoption_that_finds_an_older_version_on_aws_says_to_repeat_first(pauses, store, may_lag, params):
    defaults = {"command": "adopt", "flags": {"fingerprint": "new"}, "superseded": None, "mismatch_remedy": None}
    adoption = module(["old"], **defaults | params)
    adoption.params["target"]["store"], adoption.check_mode = store, False
    with pytest.raises(Refusal, match="Check th") as refusal:
        host_command.run(adoption)
    assert ("AWS may be lagging" in str(refusal.value).partition("Check th")[0]) is may_lag


@pytest.mark.parametrize("overlap", [None, "earlier", "new"])
@pytest.mark.parametrize("read", ["old", "new", "other", None])
def test_an_inspection_waits_only_for_a_rotation_that_is_known_to_be_published(pauses, tmp_path, overlap, read):
    file = tmp_path / "authority-overlap"
    if overlap:
        file.write_text(overlap)
    status = controller_info.read_status(module([read], overlap_file=str(file)))
    assert status["published"].get("fingerprint") == read
    assert len(pauses) == (ALL_PAUSES if (overlap, read) == ("new", "old") else 0)


@pytest.mark.parametrize("overlap", [None, "new"])
@pytest.mark.parametrize("local", [None, "old"])
@pytest.mark.parametrize("published", [None, "old"])
@pytest.mark.parametrize("current", ["new", "other"])
def test_an_overlap_in_the_store_is_stale_only_after_a_finished_retirement(overlap, local, published, current):
    status = {
        "local": {"fingerprint": "new", "previous_fingerprint": local},
        "published": {"fingerprint": current, "previous_fingerprint": published},
    }
    is_finished = (overlap, local, published, current) == (None, None, "old", "new")
    assert controller_info.may_be_stale(status, overlap) == is_finished
