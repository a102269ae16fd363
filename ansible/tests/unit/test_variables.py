from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from support import as_from_inventory, run_action

REQUIRED = {"authority_deployment": "0a" * 16, "authority_store": "file=/store", "authority_fingerprint": "SHA256:x"}
UNDEFINED = "{{ outputs.value }}"


def check(playbook="rotate", **variables):
    return run_action("check_variables", REQUIRED | variables, playbook=playbook)


@pytest.mark.parametrize("playbook", ["adopt", "rotate", "retire", "status"])
@pytest.mark.parametrize(
    ("name", "readers"),
    [
        ("authority_region", "adopt rotate retire status"),
        ("billet_service_user", "adopt rotate retire status"),
        ("billet_ledger_volume_id", "adopt"),
        ("billet_service_home", "adopt"),
        ("authority_binary_dir", "adopt"),
        ("authority_kms_key_id", "rotate retire"),
        ("authority_restart_command", "rotate retire"),
        ("authority_active_controller", "rotate retire"),
        ("authority_abandoned_nodes", "retire status"),
    ],
)
def test_an_undefined_value_stops_only_the_playbooks_that_read_it(name, readers, playbook):
    refusal = f"{name} cannot be computed: 'outputs' is undefined. Nothing was changed."
    assert check(playbook, **{name: UNDEFINED}).get("msg") == (refusal if playbook in readers else None)


@pytest.mark.parametrize("value", [None, "", " "])
@pytest.mark.parametrize("name", REQUIRED)
def test_a_required_variable_must_have_a_value(name, value):
    assert check(**{name: value})["msg"].startswith(f"{name} is not set")
    assert check("status", **{name: value})["passed"] is (name == "authority_fingerprint")


@pytest.mark.parametrize(
    ("deployment", "passed"),
    [
        (int("1" * 32), True),
        (0o01234567012345670123456701234567, False),
        ("0a" * 16 + "\n", True),
    ],
)
def test_the_deployment_id_is_refused_only_if_yaml_has_changed_it(deployment, passed):
    result = check(authority_deployment=deployment)
    assert result["passed"] is passed
    assert passed or "Quote the deployment ID" in result["msg"]


SERVER = {"server": {"state_dir": "/state", "max_vcpu": UNDEFINED}}


@pytest.mark.parametrize(
    ("variables", "state_dir"),
    [
        ({}, "/var/lib/billet/server"),
        ({"billet_config": {"server": None}}, "/var/lib/billet/server"),
        ({"billet_config": SERVER}, "/state"),
        ({"billet_config": {"server": {"identity_dir": "/identity", "state_dir": UNDEFINED}}}, "/identity"),
        ({"billet_config": {"server": {"state_dir": "{{ root }}/state"}}, "root": "/srv"}, "/srv/state"),
        ({"billet_config": "{{ shared }}", "shared": SERVER}, "/state"),
        ({"billet_config": UNDEFINED, "authority_dir": "/override"}, "/override"),
    ],
)
def test_the_state_directory_needs_only_its_own_keys(variables, state_dir):
    assert check(**variables)["state_dir"] == state_dir


@pytest.mark.parametrize(
    "variables",
    [
        {"authority_dir": UNDEFINED},
        {"billet_config": UNDEFINED},
        {"billet_config": {"server": UNDEFINED}},
        {"billet_config": {"server": {"state_dir": UNDEFINED}}},
        {"billet_config": "{{ shared }}", "shared": {"server": {"state_dir": UNDEFINED}}},
    ],
)
def test_a_state_directory_that_cannot_be_computed_is_not_the_default(variables):
    assert "cannot be computed: 'outputs' is undefined" in check(**variables)["msg"]


@pytest.mark.parametrize(
    ("variables", "name"),
    [
        ({"authority_dir": "~/billet/server"}, "authority_dir"),
        ({"authority_dir": "$HOME/server"}, "authority_dir"),
        ({"billet_config": {"server": {"state_dir": "~billet/server"}}}, "billet_config.server.state_dir"),
        ({"billet_config": {"server": {"identity_dir": "{{ '~' }}"}}}, "billet_config.server.identity_dir"),
    ],
)
def test_adopt_refuses_a_state_directory_that_only_a_shell_would_expand(variables, name):
    assert check("adopt", **variables)["msg"].startswith(f"{name} begins with")
    assert check("adopt", **variables | {"authority_dir": "/srv/~billet$"})["passed"]
    assert check("status", **variables)["passed"]


@pytest.mark.parametrize(
    ("name", "value", "setting", "computed"),
    [
        ("authority_deployment", " 0a\r\n", "_authority_target.deployment", "0a"),
        ("authority_deployment", int("1" * 32), "_authority_target.deployment", "1" * 32),
        ("authority_settle_seconds", None, "_authority_unit.settle_seconds", 60),
        ("authority_settle_seconds", 0, "_authority_unit.settle_seconds", 0),
        ("authority_start_seconds", None, "_authority_unit.start_seconds", 60),
        ("authority_start_seconds", 0, "_authority_unit.start_seconds", 0),
        ("authority_binary_dir", None, "_authority_installs_binary", False),
        ("authority_binary_dir", "", "_authority_installs_binary", True),
        # These defaults could aim at the wrong billet.
        ("authority_service_unit", None, "_authority_unit.name", None),
        ("billet_service_user", None, "_authority_user", None),
    ],
)
def test_the_deployment_is_trimmed_and_null_is_unset_only_where_the_default_is_safe(name, value, setting, computed):
    loader, path = DataLoader(), Path(__file__).parents[2] / "playbooks/vars/settings.yml"
    settings = loader.load_from_file(str(path), trusted_as_template=True)
    assert Templar(loader, settings | {name: value}).evaluate_expression(as_from_inventory(setting)) == computed
