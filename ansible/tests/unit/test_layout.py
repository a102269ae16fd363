from pathlib import Path

import pytest

PLUGINS = Path(__file__).parents[2] / "plugins"


@pytest.mark.parametrize("action", sorted(path.name for path in PLUGINS.glob("action/*.py")))
def test_each_action_has_the_module_that_ansible_test_requires(action):
    assert f"module: {action.removesuffix('.py')}\n" in (PLUGINS / "modules" / action).read_text()
