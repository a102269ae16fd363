import re
import shlex

import pytest
from support import run_action

from plugins.module_utils.errors import Refusal
from plugins.modules.admission_info import parse_list
from plugins.plugin_utils.admissions import Installation, compare
from plugins.plugin_utils.renewal import Progress, State

TABLE = """\
NODE      FINGERPRINT  STATE     HOW       ASKED
by-hand   SHA256:a     approved  enrolled  2026-08-22T10:00:00Z
issued    SHA256:b     approved  issued    2026-08-22T10:00:00Z
approved  SHA256:c     pending   enrolled  2026-08-22T10:00:00Z
stranger  SHA256:d     denied    enrolled  2026-08-22T10:00:00Z

Compare a fingerprint against what the node printed on its own console, then:
"""


def test_only_approved_nodes_are_admitted():
    assert parse_list(TABLE) == {"admitted": ["by-hand", "issued"], "unapproved": ["approved", "stranger"]}
    assert parse_list("No nodes are waiting to be approved.\n") == {"admitted": [], "unapproved": []}


@pytest.mark.parametrize("output", ["", "\n", "usage: billet nodes", '{"nodes": []}'])
def test_unknown_output_is_not_an_empty_list(output):
    with pytest.raises(Refusal):
        parse_list(output)


@pytest.mark.parametrize("text", ["two words", "it's", "$HOME;*"])
def test_a_setting_stays_one_word_of_a_command(text):
    command = Installation("a", text, text, text).command("nodes")
    assert shlex.split(command) == ["sudo", "-u", text, text, "nodes", "--config", text]


GONE, EMPTY, FAILED, STOPPED = {"admitted": ["gone"]}, {"admitted": []}, {"msg": "no DSN"}, {"skipped": True}


@pytest.mark.parametrize(
    ("standby", "active", "named"),
    [
        (GONE, GONE, ["active"]),
        (GONE, EMPTY, ["standby"]),
        (GONE, {"admitted": ["other"]}, ["standby", "active"]),
        (FAILED, EMPTY, ["standby"]),
        (FAILED, FAILED, ["active"]),
        (STOPPED, STOPPED, ["active"]),
    ],
)
def test_the_advice_names_the_controller_that_holds_the_list(standby, active, named):
    hostvars = {
        host: {
            "_authority_node": Progress(State.READY).as_result(),
            "_authority_admissions": result,
            "_authority_installation": {"user": host, "binary": f"/{host}/billet", "config": f"/{host}.yaml"},
        }
        for host, result in {"standby": standby, "active": active}.items()
    }
    hosts = list(hostvars)
    plan = {"active": "active", "restarts": hosts, "steps": dict.fromkeys(hosts)}
    variables = {"hostvars": hostvars, "groups": {"all": hosts}}
    result = run_action("check_nodes", variables, plan=plan, hosts=hosts, doubtful=[], unloadable=[], abandoned=[])
    warning = result["report"][-1]
    assert re.search(r" on ([a-z ]+)[,.]", warning)[1] == " and ".join(named)
    for host in hosts:
        command = f'"sudo -u {host} /{host}/billet nodes pending --all --config /{host}.yaml"'
        assert (command in warning) is (host in named and "could not be read" in warning)


def test_every_advice_on_an_unseen_node_leads_to_its_revocation():
    comparison = compare({Installation("a", "billet", "billet", "/a.yaml"): GONE}, shown=[])
    for [advice] in comparison.warnings([], []), comparison.reminders():
        assert "a new certificate would let that node connect again" in advice
        assert "revoke its node on a. Then clear" in advice
        assert advice.endswith("ca-rotation.md#if-retire-warns-about-admitted-nodes")
        assert "deny" not in advice
