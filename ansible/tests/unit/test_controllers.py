import getpass
import os
from types import SimpleNamespace

import pytest
from support import NEW, OLD, Module, controller, run_action

from plugins.module_utils.errors import Refusal
from plugins.module_utils.unit import ABSENT, RUNNING, STOPPED
from plugins.modules import ca_directory_info, controller_info
from plugins.plugin_utils.controllers import choose_active, require_a_server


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


def read_controller(server, unit_state, state_dir="/var/lib/billet/server"):
    modules = {
        "controller_info": lambda _: {"unit_state": unit_state, "config_text": f"server: {server}"},
        "listener_info": lambda module: {"presented": module.params["listen"]},
        "ca_directory_info": ca_directory_info.compare,
    }
    target = {"host": "a", "store": "file=s", "state_dir": state_dir}
    arguments = {"target": target, "unit": {"name": "u"}, "config": "billet.yaml", "restart_command": ""}
    return run_action("controller_info", {}, modules, **arguments)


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
    result = read_controller(server, RUNNING)
    assert (result["listen"], result["presented"], result["store"]) == (listen, listen, "file=s")
    assert "config_text" not in result


def test_a_controller_without_a_unit_or_a_restart_command_is_refused():
    assert "systemd has no unit u on a, so billet could not be restarted" in read_controller("{}", ABSENT)["msg"]


@pytest.mark.parametrize(
    ("server", "refused"),
    [
        ("state_dir: ROOT/other", True),
        ("identity_dir: ROOT/other, state_dir: ROOT/ours", True),
        ("identity_dir: '', state_dir: ROOT/other/", True),
        ("identity_dir: ROOT/ours, state_dir: ROOT/other", False),
        ("state_dir: ROOT/ours/", False),
        ("state_dir: ROOT/link", False),
        ("state_dir: ROOT/linked-ca", False),
        ("state_dir: ROOT/absent", False),
        ("state_dir: ROOT", False),
        ("state_dir: ROOT/file", False),
        ("state_dir: ROOT/file/ca", False),
        ("state_dir: ROOT/loop", False),
        ("state_dir: other", False),
        ("", False),
    ],
)
def test_a_configuration_is_refused_only_if_it_names_a_different_ca_directory(tmp_path, monkeypatch, server, refused):
    monkeypatch.chdir(tmp_path)
    for directory in ("ours/ca", "other/ca", "linked-ca", "file"):
        (tmp_path / directory).mkdir(parents=True)
    (tmp_path / "link").symlink_to("ours")
    (tmp_path / "linked-ca/ca").symlink_to("../ours/ca")
    (tmp_path / "loop").symlink_to("loop")
    (tmp_path / "file/ca").touch()
    result = read_controller(f"{{{server}}}".replace("ROOT", str(tmp_path)), RUNNING, str(tmp_path / "ours"))
    assert result.get("failed", False) is refused
    assert (f"names {tmp_path}/other" in result.get("msg", "")) is refused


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
            "_authority_controller": vars(controller("", presented=before)) | {"local": held, "published": held},
            "_authority_probe": {"presented": after},
            "_authority_late_probe": {"skipped": True},
            "_authority_restarted": {"unit_state": RUNNING},
        }

    result = run_action(
        "check_serving",
        {"hostvars": {"a": host(BEFORE, a), "b": host(None, b)}},
        plan={"steps": {"a": {}, "b": {}}, "must_answer": True, "signer": "old", "signer_certificate": OLD.pem},
        restart={"host": "a", "role": "active controller", "later": [], "failure_advice": ""},
    )
    assert expected in result["summary" if expected.startswith("Answering") else "msg"]


HELD = {"fingerprint": "old"}
ROTATED = {"fingerprint": "new", "previous_fingerprint": "old"}
FINISHED = {"local": ROTATED, "published": ROTATED, "loaded_overlap": "new"}


def check_rotation(a, b, **inventory):
    """a and b change what controller_info has found on two controllers, of which a serves."""
    found = {"local": HELD, "published": HELD, "certificates": {"old": OLD.pem}}
    hostvars = {
        "a": {"_authority_controller": vars(controller("a", presented=BEFORE)) | found | a, **inventory},
        "b": {"_authority_controller": vars(controller("b")) | found | b},
    }
    variables = {"hostvars": hostvars, "ansible_play_hosts_all": ["a", "b"]}
    return run_action("check_controllers", variables, playbook="rotate", hosts=["a", "b"], fingerprint="old")


@pytest.mark.parametrize(
    ("a", "b", "inventory", "reason"),
    [
        ({}, {"identity": "a"}, {}, "a and b are the same machine"),
        ({"presented": None}, {}, {}, "runs on a, but no controller answers"),
        ({}, {}, {"authority_active_controller": "b"}, "is b, but a serves the nodes"),
        (FINISHED | {"presented": NEW.issue()}, FINISHED, {}, "a certificate that old did not issue"),
        ({"published": {"fingerprint": "x"}, "store": "ssm_parameter=/billet"}, {}, {}, "AWS may be lagging"),
    ],
)
def test_the_check_of_the_controllers_refuses_with_the_reason(a, b, inventory, reason):
    result = check_rotation(a, b, **inventory)
    assert not result["passed"]
    assert reason in result["msg"]


@pytest.mark.parametrize(
    ("a", "inventory", "warns"),
    [({}, {}, False), ({"has_pool": True}, {}, True), ({}, {"billet_config": {"server": {"pool": {}}}}, True)],
)
def test_rotate_warns_of_a_pool_in_the_file_or_the_inventory(a, inventory, warns):
    assert ("server.pool is set on a." in str(check_rotation(a, {}, **inventory)["reminders"])) is warns


@pytest.mark.parametrize(
    ("a", "b", "warns"),
    [
        pytest.param({}, {}, False, id="no key was made"),
        pytest.param({"local": ROTATED}, {}, True, id="interrupted before the publish"),
        pytest.param({}, {"local": ROTATED}, True, id="begun on the standby"),
        pytest.param(FINISHED, FINISHED, True, id="finished"),
    ],
)
def test_rotate_warns_that_it_makes_no_new_key_if_the_rotation_has_begun(a, b, warns):
    assert ("makes no new key. If new has leaked" in str(check_rotation(a, b)["reminders"])) is warns


@pytest.fixture
def inspect(monkeypatch):
    """Runs the module controller_info on a state directory, for which the status command reports the given sides."""
    unit = SimpleNamespace(read_healthy=lambda: SimpleNamespace(state=RUNNING))
    monkeypatch.setattr(controller_info, "Unit", lambda *_: unit)

    def run(directory, user=None, **sides):
        status = {"local": HELD, "published": HELD, "message": "Check the store."} | sides
        monkeypatch.setattr(controller_info, "read_status", lambda _: status)
        (directory / "ca").mkdir(parents=True, exist_ok=True)
        (directory / "ca/ca.crt").write_text(OLD.pem)
        params = {"target": {"host": "a", "state_dir": str(directory)}, "user": user or getpass.getuser()}
        return controller_info.inspect(Module(params | {"config": os.devnull, "overlap_file": os.devnull}))

    return run


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        ({"published": {}}, "Check the store."),
        ({"local": {}}, "a holds no authority .* authority_dir"),
        ({"user": "other"}, "not to other"),
    ],
)
def test_a_controller_that_cannot_take_part_is_refused(inspect, tmp_path, arguments, reason):
    with pytest.raises(Refusal, match=reason):
        inspect(tmp_path, **arguments)


def test_two_paths_to_one_state_directory_have_one_identity(inspect, tmp_path):
    (tmp_path / "link").symlink_to("first")
    first, second, link = (inspect(tmp_path / name)["identity"] for name in ("first", "second", "link"))
    assert first == link != second
