from pathlib import Path

import pytest
import yaml

PLUGINS = Path(__file__).parents[2] / "plugins"


@pytest.mark.parametrize("action", sorted(path.name for path in PLUGINS.glob("action/*.py")))
def test_each_action_has_the_module_that_ansible_test_requires(action):
    assert f"module: {action.removesuffix('.py')}\n" in (PLUGINS / "modules" / action).read_text()


@pytest.mark.parametrize("playbook", ["rotate", "retire", "status"])
def test_every_playbook_begins_with_the_same_check_of_the_inventory(playbook):
    def first_play(name):
        return yaml.safe_load((PLUGINS.parent / "playbooks" / f"{name}.yml").read_text())[0]

    assert first_play(playbook) == first_play("adopt")
