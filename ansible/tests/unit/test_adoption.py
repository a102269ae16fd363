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
