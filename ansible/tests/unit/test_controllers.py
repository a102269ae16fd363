import pytest
from support import NEW, OLD, controller, run_action

from plugins.module_utils.errors import Refusal
from plugins.module_utils.state_directory import identify
from plugins.module_utils.unit import RUNNING, STOPPED
from plugins.plugin_utils.controllers import choose_active, require_a_server, require_distinct


def fleet(names, answering):
    return [controller(name, presented="leaf" if name in answering else None) for name in names]


# Each letter is a controller.
@pytest.mark.parametrize(
    ("names", "answering", "named", "due", "active"),
    [
        ("a", "", "", "a", "a"),
        ("ab", "b", "", "ab", "b"),
        ("ab", "b", "b", "ab", "b"),
        ("ab", "", "b", "ab", "b"),
        ("ab", "ab", "b", "ab", "b"),
        pytest.param("ab", "b", "a", "a", "b", id="an interrupted run has promoted the standby"),
    ],
)
def test_the_active_controller_is_the_one_that_answers_or_is_named(names, answering, named, due, active):
    assert choose_active(fleet(names, answering), set(named), list(due)) == active


@pytest.mark.parametrize(
    ("answering", "named", "reason"),
    [
        ("b", "a", "is a, but b serves the nodes"),
        ("a", "c", "is c. Set authority_active_controller"),
        ("a", "ab", "is a and b. Set"),
        ("", "", "No controller answers"),
        ("ab", "", "a and b all answer"),
    ],
)
def test_an_uncertain_active_controller_is_refused(answering, named, reason):
    with pytest.raises(Refusal, match=reason):
        choose_active(fleet("ab", answering), set(named), ["a", "b"])


def test_a_running_billet_must_answer_unless_it_has_no_tls():
    require_a_server([controller("a", unit_state=STOPPED), controller("b", listen=None)])
    with pytest.raises(Refusal, match="runs on b, but no controller answers"):
        require_a_server([controller("a", unit_state=STOPPED), controller("b")])


@pytest.mark.parametrize(
    ("server", "listen"),
    [
        ("{listen: '0.0.0.0:7717'}", "0.0.0.0:7717"),
        ("{listen: '127.0.0.1:7717'}", None),
        ("{listen: '[::1]:7717'}", None),
        ("{listen: 'localhost:7717', tls_router: null}", None),
        ("{listen: '127.0.0.1:17001', tls_router: {node_addr: 'a.example:443'}}", "127.0.0.1:17001"),
        ("{tls_router: {node_addr: 'a.example:443'}}", "127.0.0.1:7717"),
    ],
)
def test_the_node_port_is_probed_wherever_billet_serves_tls(server, listen):
    modules = {
        "controller_info": lambda _: {"unit_state": RUNNING, "config_text": f"server: {server}"},
        "listener_info": lambda module: {"presented": module.params["listen"]},
    }
    arguments = {"target": {"host": "a", "store": "file=s"}, "unit": {"name": "u"}, "restart_command": ""}
    result = run_action("controller_info", {}, modules, **arguments)
    assert (result["listen"], result["presented"]) == (listen, listen)
    assert "config_text" not in result


BEFORE, AFTER = OLD.issue(), OLD.issue()


@pytest.mark.parametrize(
    ("a", "b", "expected"),
    [
        (AFTER, None, "Answering on the node port: a."),
        (None, AFTER, "Answering on the node port: b."),
        (None, None, "No controller answers on :7717 after the restart of a"),
        (BEFORE, None, "still presents the same certificate"),
        (NEW.issue(), None, "on a presents a certificate that old did not issue"),
        (None, NEW.issue(), "on b presents a certificate that old did not issue"),
    ],
    ids=["back", "promoted", "gone", "not restarted", "wrong authority", "promoted with the wrong authority"],
)
def test_a_controller_must_present_a_new_certificate_after_a_restart(a, b, expected):
    def host(before, after):
        held = {"fingerprint": "old"}
        return {
            "_controller": vars(controller("", presented=before)) | {"local": held, "published": held},
            "_probe": {"presented": after},
            "_late_probe": {"skipped": True},
            "_restarted": {"unit_state": RUNNING},
        }

    result = run_action(
        "check_serving",
        {"hostvars": {"a": host(BEFORE, a), "b": host(None, b)}},
        plan={"steps": {"a": {}, "b": {}}, "must_answer": True, "signer": "old", "signer_certificate": OLD.pem},
        restart={"host": "a", "role": "active controller", "later": [], "failure_advice": ""},
    )
    assert expected in result["summary" if expected.startswith("Answering") else "msg"]


def test_two_names_for_one_state_directory_are_refused(tmp_path):
    for name in ("first", "second"):
        (tmp_path / name).mkdir()
    (tmp_path / "link").symlink_to("first")
    a, b, c = (controller(name, identity=identify(str(tmp_path / name))) for name in ("first", "second", "link"))
    require_distinct([a, b])
    with pytest.raises(Refusal, match="first and link are the same machine"):
        require_distinct([a, b, c])
