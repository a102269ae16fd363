"""Certificates, controllers and stand-ins for Ansible's objects."""

import shutil
import subprocess
from datetime import datetime, timedelta, timezone
from importlib import import_module
from types import SimpleNamespace

from ansible.parsing.dataloader import DataLoader
from ansible.playbook.task import Task
from ansible.template import Templar, trust_as_template
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from plugins.module_utils import unit
from plugins.plugin_utils.controllers import Controller, Copy

NOW = datetime.now(timezone.utc)
DAY = timedelta(days=1)
NODE_KEY = ec.generate_private_key(ec.SECP256R1())
INSTALLED = {
    "_authority_installation": {"user": "billet", "binary": "/usr/bin/billet", "config": "/etc/billet/billet.yaml"}
}


class Authority:
    """Like billet's authorities of one deployment, all of these have the same name."""

    NAME = x509.Name.from_rfc4514_string("CN=billet,O=ours")

    def __init__(self):
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.pem = self.issue(key=self.key, subject="CN=billet,O=ours")

    def issue(self, start=NOW - DAY, end=NOW + DAY, key=NODE_KEY, subject="CN=n1,O=ours"):
        name = x509.Name.from_rfc4514_string(subject)
        builder = x509.CertificateBuilder(self.NAME, name, key.public_key(), x509.random_serial_number(), start, end)
        return builder.sign(self.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def key_pem(key, encryption=None):
    encryption = encryption or serialization.NoEncryption()
    return key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption).decode()


OLD, NEW = Authority(), Authority()


def controller(name, local="old", published=None, **fields):
    """A copy is "FINGERPRINT", or "FINGERPRINT+PREVIOUS" in an overlap. The store defaults to the local copy."""

    def copy(text):
        fingerprint, _, previous = text.partition("+")
        return Copy(fingerprint, previous or None)

    certificates = {fingerprint: f"PEM of {fingerprint}" for fingerprint in local.split("+")}
    defaults = {
        "loaded_overlap": None,
        "unit_state": unit.RUNNING,
        "listen": ":7717",
        "presented": None,
        "identity": name,
        "store": "file=/mnt/authority.json",
    }
    return Controller(
        name, copy(local), copy(published or local), certificates, unit_name="billet.service", **defaults | fields
    )


def as_from_inventory(value):
    """Ansible computes only the templates that it has loaded from a trusted source."""
    if isinstance(value, dict):
        return {key: as_from_inventory(item) for key, item in value.items()}
    return trust_as_template(value) if isinstance(value, str) else value


class Module:
    """Is AnsibleModule for a module that only reads."""

    get_bin_path = staticmethod(shutil.which)

    def __init__(self, params):
        self.params = params

    def run_command(self, words):
        run = subprocess.run(words, capture_output=True, text=True, check=False)
        return run.returncode, run.stdout, run.stderr


class HostVars(dict):
    def raw_get(self, host):
        return self[host]


def run_action(name, variables, modules=None, **arguments):
    """Runs an action plugin with Ansible's own templating. modules maps a module's name to its function."""
    variables = as_from_inventory(variables)
    variables["hostvars"] = HostVars(variables.get("hostvars", {}))
    task, loader = Task(), DataLoader()
    task.args = arguments
    connection = SimpleNamespace(_shell=SimpleNamespace(tmpdir="unused"))
    plugin = import_module(f"plugins.action.{name}")
    action = plugin.ActionModule(task, connection, None, loader, Templar(loader, variables))
    action.run_module = lambda module, **params: modules[module](Module(params))
    return action.run(task_vars=variables)
