"""Reads a host's variable sources one by one, because Ansible returns none of them if one file cannot be loaded."""

import os
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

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


@dataclass(frozen=True)
class Sources:
    """The sources that can be read, in Ansible's default order of precedence, the lowest first."""

    # The variables of the group all.
    shared: list[Source]
    # The variables of the host's other groups and of the host, and the extra variables.
    own: list[Source]


class SourceReader:
    def __init__(self, manager: VariableManager, loader: DataLoader, inventories: Sequence[str]) -> None:
        """inventories holds the values of -i, of which a list of hosts is not a path."""
        self.manager = manager
        self.loader = loader
        paths = filter(os.path.exists, [*inventories, loader.get_basedir()])
        self.directories = [path if os.path.isdir(path) else os.path.dirname(path) for path in paths]
        # Ansible does not cache a failure, and would try to decrypt a group's vault again for each host.
        self.cache: dict[tuple[str, Group | Host], list[Source]] = {}

    def read(self, name: str) -> Sources:
        # Ansible gives an action no public access to the inventory.
        host = self.manager._inventory.get_host(name)
        all_group, *groups = sort_groups(host.get_groups())
        own = [*self.read_owners(groups), *self.read_owners([host]), self.manager.extra_vars]
        return Sources(self.read_owners([all_group]), own)

    def read_owners(self, owners: Sequence[Group | Host]) -> list[Source]:
        sources = [owner.get_vars() for owner in owners]
        for directory in self.directories:
            for owner in owners:
                if (directory, owner) not in self.cache:
                    self.cache[directory, owner] = self.read_directory(directory, owner)
                sources += self.cache[directory, owner]
        return sources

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
