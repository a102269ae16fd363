import pytest

from plugins.module_utils.errors import Refusal
from plugins.modules.admission_info import parse_admitted

TABLE = """\
NODE      FINGERPRINT  STATE     HOW       ASKED
by-hand   SHA256:a     approved  enrolled  2026-08-22T10:00:00Z
issued    SHA256:b     approved  issued    2026-08-22T10:00:00Z
approved  SHA256:c     pending   enrolled  2026-08-22T10:00:00Z
stranger  SHA256:d     denied    enrolled  2026-08-22T10:00:00Z

Compare a fingerprint against what the node printed on its own console, then:
"""


def test_only_approved_nodes_are_admitted():
    assert parse_admitted(TABLE) == ["by-hand", "issued"]
    assert parse_admitted("No nodes are waiting to be approved.\n") == []


@pytest.mark.parametrize("output", ["", "\n", "usage: billet nodes", '{"nodes": []}'])
def test_unknown_output_is_not_an_empty_list(output):
    with pytest.raises(Refusal):
        parse_admitted(output)
