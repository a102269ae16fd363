"""The action signer_info with its modules. test_nodes.py shows which certificate a node uses."""

from base64 import b64encode
from hashlib import sha256

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from cryptography.x509.name import _ASN1Type
from hosts import start, write
from support import DAY, NEW, NOW, OLD, Authority, run_action

from plugins.modules import certificate_info, node_info
from plugins.plugin_utils.certificates import parse_all
from plugins.plugin_utils.renewal import State
from plugins.plugin_utils.trust import read_nodes

pytestmark = pytest.mark.usefixtures("node_host")

PACKAGED, DEFAULT = "linux/billet.yaml", "linux/tls/node.crt"
NODE = {"node": {"tls": {"cert": "own/node.crt", "ca": "own/ca.crt"}}}
OTHER_NODE = {"node": {"tls": {"cert": "other/node.crt", "ca": "other/ca.crt"}}}


def fingerprint(authority):
    key = authority.key.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
    return "SHA256:" + b64encode(sha256(key).digest()).decode()[:43]


def reissue(authority):
    """Returns a certificate with the authority's key, whose name reads the same but has other bytes."""
    name = x509.Name(x509.NameAttribute(part.oid, part.value, _ASN1Type.PrintableString) for part in Authority.NAME)
    builder = x509.CertificateBuilder(name, name, authority.key.public_key(), 1, NOW - DAY, NOW + DAY)
    return builder.sign(authority.key, hashes.SHA256()).public_bytes(Encoding.PEM).decode()


def ask(files, group="linux", abandoned=()):
    write(files)
    return run_action(
        "signer_info",
        {"inventory_hostname": "h", "group_names": [group]},
        {"node_info": node_info.read, "certificate_info": certificate_info.read},
        deployment="ours",
        config="custom.yaml",
        binary="/usr/bin/billet",
        node_groups=["linux"],
        abandoned=abandoned,
    )


BOTH = NEW.pem + OLD.pem
# The node's certificate, its bundle, and its signer or else its state.
NODES = {
    "old": (OLD.issue(), BOTH, OLD),
    "new": (NEW.issue(), BOTH, NEW),
    "expired": (OLD.issue(NOW - 2 * DAY, NOW - DAY), BOTH, OLD),
    "followed by a different certificate": (OLD.issue() + NEW.issue(), BOTH, OLD),
    "bundle without the signer": (OLD.issue(), NEW.pem, State.NO_SIGNER),
    "empty bundle": (OLD.issue(), "", State.NO_SIGNER),
    "reissued signer whose name has other bytes": (OLD.issue(), reissue(OLD), State.NO_SIGNER),
    "reissued signer before the original": (OLD.issue(), reissue(OLD) + OLD.pem, OLD),
    "different deployment": (OLD.issue(subject="CN=n1,O=theirs"), BOTH, State.OTHER_DEPLOYMENT),
    "empty certificate": ("", BOTH, State.UNREADABLE),
}


@pytest.mark.parametrize(("certificate", "bundle", "answer"), NODES.values(), ids=NODES)
def test_the_signer_is_found_by_the_signature_and_the_bytes_of_the_name(certificate, bundle, answer):
    result = ask({PACKAGED: NODE, "own/node.crt": certificate, "own/ca.crt": bundle})
    state, signers = (answer, []) if isinstance(answer, State) else (State.READY, [fingerprint(answer)])
    assert (result["state"], result["signers"]) == (state.value, signers)
    assert result["names"] == (["n1"] if state in (State.READY, State.NO_SIGNER) else [])
    shown = [(parse_all(certificate)[0], parse_all(bundle))] if result["names"] else []
    assert [(node.certificate, node.bundle) for node in read_nodes("h", result)] == shown


def test_a_certificate_that_billet_skips_identifies_the_signer_but_is_not_trusted():
    result = ask({PACKAGED: NODE, "own/node.crt": OLD.issue(), "own/ca.crt": NEW.pem + " " + OLD.pem})
    assert (result["state"], result["signers"]) == (State.READY.value, [fingerprint(OLD)])
    assert read_nodes("h", result)[0].loadable == parse_all(NEW.pem)


OWN = {PACKAGED: NODE, "own/node.crt": NEW.issue()}
# A stopped node's further files, and what the answer must say about them.
STALE = {
    "default certificate": ({DEFAULT: OLD.issue()}, f"{DEFAULT} is signed by {fingerprint(OLD)}"),
    "second configuration": (
        {"custom.yaml": OTHER_NODE, "other/node.crt": OLD.issue()},
        f"other/node.crt is signed by {fingerprint(OLD)}",
    ),
    "certificate without a signer": ({DEFAULT: Authority().issue()}, f"{State.NO_SIGNER.value} ({DEFAULT})"),
}


@pytest.mark.parametrize(("files", "finding"), STALE.values(), ids=STALE)
def test_a_node_whose_files_disagree_has_no_signer_until_it_runs(files, finding):
    stopped = ask(OWN | files)
    assert (stopped["state"], stopped["signers"], stopped["names"]) == (State.CONFLICT.value, [], ["n1"])
    assert stopped["files"] == []
    assert finding in stopped["detail"]
    assert f"signed by {fingerprint(NEW)}" in stopped["detail"]
    start("billet", "node", "--config", PACKAGED)
    assert ask({})["signers"] == [fingerprint(NEW)]


def test_a_stopped_nodes_certificates_may_share_a_signer():
    result = ask(OWN | {DEFAULT: NEW.issue()})
    assert (result["state"], result["signers"]) == (State.READY.value, [fingerprint(NEW)])


@pytest.mark.parametrize(("deployment", "signers"), [("ours", [NEW, OLD]), ("theirs", [NEW])])
def test_every_running_node_of_the_deployment_has_its_signer(deployment, signers):
    start("billet", "node", "--config", PACKAGED)
    start("billet", "node", "--config", "custom.yaml")
    result = ask(OWN | {"custom.yaml": OTHER_NODE, "other/node.crt": OLD.issue(subject=f"CN=n2,O={deployment}")})
    assert result["signers"] == sorted(map(fingerprint, signers))
    assert len(result["files"]) == len(signers)


@pytest.mark.parametrize(
    ("files", "arguments", "state"),
    [
        ({PACKAGED: NODE, "own/node.crt": OLD.issue(subject="CN=n1,O=theirs")}, {"group": "staging"}, State.NOT_A_NODE),
        ({PACKAGED: {"node": {"server_addr": "127.0.0.1:7717"}}}, {}, State.READY),
        ({PACKAGED: NODE}, {}, State.NO_CERTIFICATE),
        (OWN, {"abandoned": ["h"]}, State.GIVEN_UP),
    ],
    ids=["different deployment outside the groups", "loopback", "no certificate", "given up"],
)
def test_other_hosts_count_for_no_signer(files, arguments, state):
    result = ask(files, **arguments)
    assert (result["state"], result.get("signers", [])) == (state.value, [])


@pytest.mark.parametrize(("server", "has_pool"), [({"pool": {}}, True), ({}, False)])
def test_a_controllers_own_file_shows_its_pool(server, has_pool):
    assert ask({PACKAGED: {"server": server}}, "control_plane")["has_pool"] is has_pool
