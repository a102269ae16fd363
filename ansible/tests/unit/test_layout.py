import re
from pathlib import Path

import pytest
import yaml

PLUGINS = Path(__file__).parents[2] / "plugins"
# A host's fact or registered result outlives its play, and outranks the variables of every later play.
SCOPES = {"register": "host", "ansible.builtin.set_fact": "host", "vars": "play", "loop_var": "play"}


@pytest.mark.parametrize("action", sorted(path.name for path in PLUGINS.glob("action/*.py")))
def test_each_action_has_the_module_that_ansible_test_requires(action):
    assert f"module: {action.removesuffix('.py')}\n" in (PLUGINS / "modules" / action).read_text()


@pytest.mark.parametrize("playbook", ["rotate", "retire", "status"])
def test_every_playbook_begins_with_the_same_check_of_the_inventory(playbook):
    def first_play(name):
        return yaml.safe_load((PLUGINS.parent / "playbooks" / f"{name}.yml").read_text())[0]

    assert first_play(playbook) == first_play("adopt")


def definitions(item):
    """Yields the scope and the name of each variable that a play or a task defines."""
    if isinstance(item, list):
        for element in item:
            yield from definitions(element)
    elif isinstance(item, dict):
        for keyword, value in item.items():
            if scope := SCOPES.get(keyword):
                yield from ((scope, name) for name in ([value] if isinstance(value, str) else value))
            else:
                yield from definitions(value)


def test_no_earlier_play_can_override_an_internal_variable():
    defined, used = {"host": set(), "play": set()}, set()
    for path in PLUGINS.parent.glob("playbooks/**/*.yml"):
        document = yaml.safe_load(path.read_text())
        for scope, name in definitions({"vars": document} if path.parent.name == "vars" else document):
            defined[scope].add(name)
        used.update(re.findall(r"\b_[a-z]\w*[a-z]\b", path.read_text()))
    for path in PLUGINS.glob("**/*.py"):
        used.update(re.findall(r'"(_(?!ansible_)[a-z]\w*)"', path.read_text()))
    assert used == defined["host"] | defined["play"]
    assert {name for name in used if not name.startswith("_authority_")} == set()
    # A site may import several of these playbooks.
    assert defined["host"] & defined["play"] == set()
