"""The rule for nodes, over every combination of process, unit, files and inventory.

The modules read real files. Each step runs once for each of its own inputs, and the decision runs for every layout.
"""

import shutil
from datetime import datetime, timezone
from functools import cache
from itertools import product
from pathlib import Path
from typing import NamedTuple

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from hosts import install_systemctl, start, write
from support import NEW, OLD, Module

from plugins.action.node_info import judge_renewal
from plugins.modules import certificate_info, node_info
from plugins.plugin_utils import config, inventory, nodes, renewal
from plugins.plugin_utils.node_files import NodeFiles
from plugins.plugin_utils.renewal import REMEDIES, State
from plugins.plugin_utils.variables import Variables

NAMED, PACKAGED = "custom.yaml", "linux/billet.yaml"
CERTIFICATES = {"renewed": NEW.issue(), "unrenewed": OLD.issue(), "foreign": OLD.issue(subject="CN=n2,O=theirs")}

# A process and a unit use the packaged file, or a file of their own with that certificate. A bound process has the
# packaged file's path, but its own mounts show it a renewed node.
PROCESSES = ("none", "renewed", "unrenewed", "foreign", "bound", "enroll", "subcommand")
UNITS = (("none", ""), *product(("packaged", "renewed", "unrenewed", "variable"), ("enabled", "disabled")))
FILES = ("absent", "server", "loopback", "unreadable", "missing", *CERTIFICATES)
INVENTORIES = tuple(product(("none", "server", "loopback", "missing", "renewed", "unrenewed"), ("linux", "other")))
DEFAULTS = ("absent", "renewed", "unrenewed")


class Layout(NamedTuple):
    process: str
    unit: str
    unit_state: str
    named: str
    packaged: str
    inventory: str
    group: str
    default: str

    def deciding(self):
        """Returns the kinds of configuration that a running node uses, or an enabled unit names."""
        found = ["renewed" if self.process == "bound" else self.process]
        if self.unit_state == "enabled" and not self.unit_is_bound():
            found.append(self.packaged if self.unit == "packaged" else self.unit)
        return {kind for kind in found if kind in ("renewed", "unrenewed", "loopback", "missing")}

    def serves_other_deployment(self):
        """Whether a host outside the node groups runs a different deployment's node, or has that node enabled."""
        enabled = (self.unit, self.unit_state, self.packaged) == ("packaged", "enabled", "foreign")
        return self.group == "other" and (self.process == "foreign" or enabled)

    def unit_is_bound(self):
        return (self.process, self.unit) == ("bound", "packaged")

    def shown(self):
        return {self.unit, self.named, self.packaged, self.inventory, self.default}


def document(kind, place):
    """Is both a billet_config and a billet.yaml. Each place has certificates of its own."""
    if kind in (*CERTIFICATES, "missing"):
        directory = Path(place, kind).absolute()
        return {"node": {"tls": {"cert": f"{directory}/node.crt", "ca": f"{directory}/ca.crt"}}}
    return {"server": {"server": {"listen": ":7717"}}, "loopback": {"node": {"server_addr": "127.0.0.1:7717"}}}.get(
        kind
    )


def write_certificates():
    for place, (kind, pem) in product(("process", "unit", "named", "packaged", "inventory"), CERTIFICATES.items()):
        write({f"{place}/{kind}/node.crt": pem, f"{place}/{kind}.yaml": document(kind, place)})
    view = f"view{Path.cwd()}"
    write(
        {f"{view}/{PACKAGED}": document("renewed", "bound"), f"{view}/bound/renewed/node.crt": CERTIFICATES["renewed"]}
    )


def set_up(process, unit, unit_state):
    here, pid = Path.cwd(), 0
    shutil.rmtree("proc")
    Path("proc/self").mkdir(parents=True)
    if process == "bound":
        pid = start("billet", "node", "--config", here / PACKAGED, root="view")
    elif process in CERTIFICATES:
        start("billet", "node", "--config", f"process/{process}.yaml")
    elif process != "none":
        start("billet", "node", "--enroll" if process == "enroll" else "receipt", "--config", "process/renewed.yaml")
    path = {"packaged": here / PACKAGED, "variable": "${CONFIG}"}.get(unit, f"unit/{unit}.yaml")
    install_systemctl(
        "" if unit == "none" else f"billet node --config {path}", unit_state, pid if unit == "packaged" else 0
    )


def set_file(name, kind, place):
    path = Path(name)
    if path.is_dir():
        path.rmdir()
    path.unlink(missing_ok=True)
    if kind == "unreadable":
        path.mkdir(parents=True)
    elif kind != "absent":
        write({name: document(kind, place)})


def verdicts(process):
    """Yields each layout with its verdict."""
    write_certificates()
    templar = Templar(DataLoader())
    expectations = {}
    for (kind, group), default in product(INVENTORIES, DEFAULTS):
        if default != "absent":
            write({f"{default}/tls/node.crt": CERTIFICATES[default]})
        host = Variables({"billet_config": document(kind, "inventory")}, templar)
        expectations[kind, group, default] = inventory.expectation(host, default, in_node_group=group == "linux")

    @cache
    def judge(tls):
        found = certificate_info.read(Module(vars(tls)))
        return judge_renewal(NodeFiles.from_result(found), NEW.pem, datetime.now(timezone.utc))

    for unit in UNITS:
        set_up(process, *unit)
        module = Module({"named": NAMED, "packaged": str(Path(PACKAGED).absolute()), "binary": "billet"})
        shown = module.run_command(["systemctl"])
        module.run_command = lambda _, shown=shown: shown
        for named, packaged in product(FILES, FILES):
            set_file(NAMED, named, "named")
            set_file(PACKAGED, packaged, "packaged")
            host = nodes.Host.from_result(node_info.read(module))
            for key, expected in expectations.items():
                yield Layout(process, *unit, named, packaged, *key), nodes.inspect(host, expected, judge)


@pytest.mark.usefixtures("node_host")
@pytest.mark.parametrize("process", PROCESSES)
def test_every_layout_follows_the_rule(process, monkeypatch):
    monkeypatch.setattr(nodes, "parse_config", cache(config.parse_config))
    for layout, verdict in verdicts(process):
        deciding = layout.deciding()
        # The action passes a different deployment outside the node groups.
        refused = verdict.state in REMEDIES and verdict.state is not State.OTHER_DEPLOYMENT

        # No unrenewed certificate is passed, unless a running node or an enabled unit overrules it.
        if "unrenewed" in (deciding or layout.shown()):
            assert refused, layout
            assert State.NOT_RENEWED.value in verdict.state.value + verdict.detail or "missing" in deciding, layout

        # Only a running node renews, and only its own certificate.
        advice = renewal.advise(verdict.state, {"h": verdict})
        assert ("Wait" in advice) is (process == "unrenewed"), layout

        # A running, renewed node is never refused for a file that it does not use. An enabled unit is a second node.
        if deciding and deciding <= {"renewed", "loopback"}:
            assert verdict.state is State.READY, layout

        # A file that cannot be checked may hide an unrenewed certificate.
        if not deciding and layout.shown() & {"unreadable", "variable"}:
            assert refused, layout

        # A stopped node may use the file of a different deployment, so that file is not ready either.
        if not deciding and "foreign" in layout.shown() and not layout.serves_other_deployment():
            assert verdict.state in REMEDIES, layout

        # A host that serves a different deployment is not refused for that deployment's files.
        if not deciding and layout.serves_other_deployment() and refused:
            assert State.OTHER_DEPLOYMENT.value not in verdict.detail, layout

        # A stopped node whose files agree is ready.
        if not deciding and layout.shown() - {"none", "absent", "server", "packaged"} == {"renewed"}:
            assert verdict.state is State.READY, layout
