from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

PLAYBOOK = Path(__file__).parents[2] / "playbooks" / "retire.yml"


@pytest.mark.parametrize(
    ("publication", "claim"),
    [
        ({"report": {"dropped_previous": {"copy": "/ca.json.1"}}}, "keeps its old document as /ca.json.1,"),
        ({"report": {"dropped_previous": {"version": "7"}}}, "keeps its old document as version 7,"),
        ({"report": {"outcome": "published"}}, "may keep its old document,"),
        ({"skipped": True}, "may keep its old document,"),
    ],
)
def test_retire_names_only_a_copy_that_the_binary_has_reported(publication, claim):
    loader = DataLoader()
    last_task = loader.load_from_file(str(PLAYBOOK), trusted_as_template=True)[-1]["tasks"][-1]
    facts = {
        "_authority_publication": publication,
        "_authority_plan": {"new": "NEW"},
        "_authority_guides": "",
        "authority_store": "file=/ca.json",
    }
    next_steps = Templar(loader, last_task["vars"] | facts).template(last_task["vars"]["_authority_next_steps"])
    assert f"The store {claim}" in "\n".join(next_steps)
