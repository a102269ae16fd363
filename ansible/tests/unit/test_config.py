import pytest

from plugins.plugin_utils.config import parse_config

# billet v0.3.24's parser accepts each of these.
ACCEPTED = {
    "tab before a comment": "server:\n  listen: :7717\t# every interface\n",
    "tab after a colon": "server:\n  listen:\t:7717\n",
    "tab at the end of a line": "server:\t\n  listen: ':7717'\t\n",
    "tab in a flow mapping": "server: {\tlisten: ':7717',\tstate_dir: /x}\n",
    "comment indented with a tab": "# first\n\t# second\nserver:\n  listen: :7717\n",
    "byte order mark and CRLF": "\ufeff---\r\nserver:\r\n  listen: :7717\r\n...\r\n",
    "merge key": "server:\n  <<: {listen: ':7717'}\n",
    "repeated anchor": "github: {org: &x acme}\nserver: {state_dir: &x /x, listen: ':7717'}\n",
    "text that looks like a date": "server: {listen: ':7717'}\ngithub: {org: 2026-13-45}\n",
    "equals sign": "server: {listen: ':7717'}\ngithub:\n  org: =\n",
    "local tag": "server:\n  listen: !address :7717\n",
    "Jinja in a comment": "server: {listen: ':7717'} # {{ ansible_managed }}\n",
}


@pytest.mark.parametrize("text", ACCEPTED.values(), ids=ACCEPTED)
def test_what_billet_accepts_is_parsed(text):
    assert parse_config(text).server.listen == ":7717"


def test_a_tab_inside_a_value_is_kept():
    assert parse_config("node: {tls: {cert: '/a\tb', ca: /c}}").node_tls.cert == "/a\tb"


@pytest.mark.parametrize("text", ["", "server:", "server: [", "- server", "text", "github: {}", "server: *x", "\0"])
def test_anything_else_is_no_configuration(text):
    assert parse_config(text) is None


def test_a_python_tag_constructs_nothing():
    assert parse_config("server: !!python/object/apply:builtins.dict []") is None


@pytest.mark.parametrize(("pool", "expected"), [("{}", True), ("null", False), ("", False)])
def test_a_pool_is_any_section(pool, expected):
    assert parse_config(f"server:\n  pool: {pool}").server.has_pool is expected
