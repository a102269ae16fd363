"""Reads a host's variable sources one by one, because Ansible returns none of them if one file cannot be loaded."""

import os
from collections.abc import Mapping, Sequence
from contextlib import suppress

from ansible.errors import AnsibleError
from ansible.inventory.group import Group
from ansible.inventory.helpers import sort_groups
from ansible.inventory.host import Host
from ansible.parsing.dataloader import DataLoader
from ansible.vars.manager import VariableManager
from ansible.vars.plugins import get_vars_from_path

from .variables import trust

Source = Mapping[str, object]

# Before 2.19, ansible-core trusts every template and does not know this argument.
LOAD_OPTIONS = {} if trust is str else {"trusted_as_template": True}
# ansible-core 2.16 raises UnicodeError for a file that is not UTF-8.
LOAD_ERRORS = (AnsibleError, UnicodeError)


class SourceReader:
    def __init__(self, manager: VariableManager, loader: DataLoader, inventories: Sequence[str]) -> None:
        """inventories holds the values of -i, of which a list of hosts is not a path."""
        self.manager = manager
        self.loader = loader
        paths = filter(os.path.exists, [*inventories, loader.get_basedir()])
        self.directories = [path if os.path.isdir(path) else os.path.dirname(path) for path in paths]
        # Ansible does not cache a failure, and would try to decrypt a group's vault again for each host.
        self.cache: dict[tuple[str, Group | Host], list[Source]] = {}

    def read(self, name: str) -> list[Source]:
        """Returns the sources that can be read, in Ansible's default order of precedence, the lowest first."""
        # Ansible gives an action no public access to the inventory.
        host = self.manager._inventory.get_host(name)
        all_group, *groups = sort_groups(host.get_groups())
        sources = []
        for owners in ([all_group], groups, [host]):
            sources += [owner.get_vars() for owner in owners]
            for directory in self.directories:
                for owner in owners:
                    if (directory, owner) not in self.cache:
                        self.cache[directory, owner] = self.read_directory(directory, owner)
                    sources += self.cache[directory, owner]
        return [*sources, self.manager.extra_vars]

    def read_directory(self, directory: str, owner: Group | Host) -> list[Source]:
        parent = os.path.join(directory, "host_vars" if isinstance(owner, Host) else "group_vars")
        documents = []
        with suppress(OSError):
            for path in self.loader.find_vars_files(parent, owner.name):
                with suppress(*LOAD_ERRORS):
                    documents.append(self.loader.load_from_file(path, unsafe=True, **LOAD_OPTIONS))
        # Other vars plugins, such as community.sops, have files of their own.
        with suppress(*LOAD_ERRORS):
            documents.append(get_vars_from_path(self.loader, directory, [owner], "task"))
        return [document for document in documents if isinstance(document, Mapping)]
