from types import SimpleNamespace

import pytest

from plugins.module_utils.errors import Refusal
from plugins.module_utils.host_command import TARGET_ARGUMENT, run_host_command
from plugins.modules import host_command


def module(stdout, stderr="", status=1):
    target = dict.fromkeys(TARGET_ARGUMENT["options"], "a")
    return SimpleNamespace(params={"target": target}, run_command=lambda *_, **__: (status, stdout, stderr))


@pytest.mark.parametrize(
    ("error", "variables"),
    [
        ("Check --deployment.", ["authority_deployment"]),
        ("Check --store and --region.", ["authority_store", "authority_region"]),
        ("--state-dir must exist.", ["authority_dir"]),
        ("Access was denied.", []),
    ],
)
def test_a_commands_message_names_the_variable_behind_each_flag(error, variables):
    with pytest.raises(Refusal) as refusal:
        run_host_command(module("{}", error), "adopt")
    difference = run_host_command(module(f'{{"message": "{error}"}}', status=2), "status")
    for message in (str(refusal.value), difference["message"]):
        assert error in message
        assert [word.strip(".,") for word in message.split() if word.startswith("authority_")] == variables


@pytest.mark.parametrize(("command", "status"), [("adopt", 0), ("status", 2)])
def test_files_that_billet_cannot_read_are_refused(command, status):
    with pytest.raises(Refusal, match="chown"):
        run_host_command(module('{"inaccessible": {"remedy": "chown"}}', status=status), command)


def test_a_refusal_after_a_write_keeps_the_warnings_and_ends_with_the_command():
    report = '{"changed": true, "warnings": ["Printed once.", "chown"], "inaccessible": {"remedy": "chown"}}'
    with pytest.raises(Refusal, match=r"restarted\. Warning: Printed once\.\n\nchown$"):
        run_host_command(module(report, status=0), "adopt")


@pytest.mark.parametrize("command", ["adopt", "publish"])
def test_a_command_that_writes_does_not_run_in_check_mode(command):
    with pytest.raises(Refusal, match="check mode"):
        host_command.run(SimpleNamespace(params={"command": command}, check_mode=True))
