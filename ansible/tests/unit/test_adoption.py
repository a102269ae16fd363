import getpass
from types import SimpleNamespace

import pytest

from plugins.module_utils.errors import Refusal
from plugins.modules.adoption_info import inspect


@pytest.mark.parametrize(
    ("file", "params", "findmnt", "reason"),
    [
        ("server/deployment-id", {"user": "other"}, 0, "not to other"),
        ("server/deployment-id", {"ledger_volume": "vol-1"}, 1, "converge a with billet_server_prepare_only"),
        ("server/deployment-id", {"ledger_volume": "vol-1"}, 2, "findmnt failed on a"),
        ("authority-status", {}, 0, "away. Remove a from"),
    ],
)
def test_a_host_that_must_not_adopt_is_refused(tmp_path, monkeypatch, file, params, findmnt, reason):
    monkeypatch.setenv("BILLET_PROVIDER_HOST_ROOT", str(tmp_path))
    (tmp_path / file).parent.mkdir(exist_ok=True)
    (tmp_path / file).touch()
    target = {"host": "a", "state_dir": str(tmp_path / "server"), "binary": str(tmp_path / "binary")}
    module = SimpleNamespace(
        params={"target": target, "user": getpass.getuser(), "ledger_volume": ""} | params,
        run_command=lambda *_, **__: (findmnt, "", ""),
    )
    with pytest.raises(Refusal, match=f"Nothing was changed.*{reason}"):
        inspect(module)


def inspect_directory(directory, entries, user):
    """An entry that ends in a slash is a directory."""
    for entry in entries:
        (directory / entry).mkdir() if entry.endswith("/") else (directory / entry).touch()
    target = {"host": "a", "state_dir": str(directory), "binary": str(directory / "binary")}
    return inspect(SimpleNamespace(params={"target": target, "user": user, "ledger_volume": ""}))


@pytest.mark.parametrize("user", ["nobody", "no-such-account"])
@pytest.mark.parametrize(
    ("entries", "named"),
    [
        (["dpkg/", "apt/"], "apt"),
        (["ca/", "ca-certificates/"], "ca-certificates"),
        (["cache/", "notes"], "cache"),
        pytest.param(["caf\udce9/"], "caf\ufffd", id="a name that is not UTF-8"),
    ],
)
def test_a_directory_of_other_programs_is_refused(tmp_path, entries, named, user):
    if user == getpass.getuser():
        user = "root"
    with pytest.raises(Refusal, match=rf"Nothing was changed.*unrelated directory {named}\."):
        inspect_directory(tmp_path, entries, user)


@pytest.mark.parametrize(
    ("entries", "user"),
    [
        pytest.param(["lost+found/", ".snapshot/", "README"], "no-such-account", id="a new volume"),
        pytest.param(["ca/", "ca.superseded-1/", "ca.lock"], "no-such-account", id="an earlier authority"),
        pytest.param(["billet.db", "cache/"], "no-such-account", id="a copied ledger"),
        pytest.param(["cache/"], getpass.getuser(), id="billet's own directory"),
    ],
)
def test_a_directory_that_may_be_billets_passes(tmp_path, entries, user):
    assert inspect_directory(tmp_path, entries, user)["found"]["directory"]
