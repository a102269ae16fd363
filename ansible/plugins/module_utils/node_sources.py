"""Finds the configuration with which a host runs billet's node."""

import os
import re
from typing import Dict, List, NamedTuple, Optional

from ansible.module_utils.basic import AnsibleModule

from .errors import Refusal

PROC = "/proc"
NODE_UNIT = "billet-node.service"


class Source(NamedTuple):
    config: str
    # The prefix of every path of a node in a container, and otherwise empty.
    root: str = ""


class NodeUnit(NamedTuple):
    # Empty if the command does not name the file.
    config: str
    # An enabled unit starts its node at the next boot.
    enabled: bool


def running_nodes(module: AnsibleModule, binary: str) -> List[Source]:
    """Returns the configuration of each "billet node" process, whatever started the process."""
    if not os.path.isdir(f"{PROC}/self"):
        return listed_by_ps(module, binary)
    found = set()
    for pid in filter(str.isdigit, os.listdir(PROC)):
        try:
            found.add(inspect_process(f"{PROC}/{pid}", binary))
        except (FileNotFoundError, ProcessLookupError):
            continue  # the process has ended
    return sorted(filter(None, found))


def inspect_process(directory: str, binary: str) -> Optional[Source]:
    words = read_words(f"{directory}/cmdline")
    # The program may have been started through a link with a different name.
    if words[1:2] != ["node"] or not (is_node(words, binary) or is_billet(program_of(directory), binary)):
        return None
    config = config_flag(words) or default_config(directory)
    if not os.path.isabs(config):
        config = os.path.join(os.readlink(f"{directory}/cwd"), config)
    root = f"{directory}/root"
    # exists is false for another account's process, unless this module runs as root.
    return Source(config, root if os.path.exists(root) and not os.path.samefile(root, "/") else "")


def program_of(directory: str) -> str:
    try:
        return os.readlink(f"{directory}/exe")
    except (FileNotFoundError, PermissionError):
        return ""


def is_node(words: List[str], binary: str) -> bool:
    return words[1:2] == ["node"] and is_billet(words[0], binary)


def is_billet(program: str, binary: str) -> bool:
    return program == binary or os.path.basename(program).startswith("billet")


def config_flag(words: List[str]) -> str:
    """Go accepts one dash or two, and the last value wins."""
    config = ""
    for word, following in zip(words, [*words[1:], ""]):
        name, equals, value = word.partition("=")
        if name in ("-config", "--config"):
            config = value if equals else following
    return config


def default_config(directory: str) -> str:
    """Without --config, billet reads the user's configuration directory, or /etc if there is none."""
    variables: Dict[str, str] = dict(word.partition("=")[::2] for word in read_words(f"{directory}/environ"))
    home = variables.get("HOME")
    return os.path.join(
        variables.get("XDG_CONFIG_HOME") or (f"{home}/.config" if home else "/etc"), "billet/billet.yaml"
    )


def read_words(path: str) -> List[str]:
    with open(path, "rb") as file:
        return os.fsdecode(file.read()).split("\0")


def listed_by_ps(module: AnsibleModule, binary: str) -> List[Source]:
    """A Mac has no /proc."""
    status, stdout, stderr = module.run_command(["ps", "-A", "-ww", "-o", "args="])
    if status != 0:
        raise Refusal(f"Cannot list the host's processes: {stderr.strip()}")
    default = os.path.expanduser("~/Library/Application Support/billet/billet.yaml")
    commands = (split_command(line.strip()) for line in stdout.splitlines())
    return sorted({Source(config_flag(words) or default) for words in commands if is_node(words, binary)})


def node_unit(module: AnsibleModule) -> Optional[NodeUnit]:
    """Returns how systemd would start the node, drop-ins included, or None if there is no such unit."""
    systemctl = module.get_bin_path("systemctl")
    if not systemctl:
        return None
    status, stdout, stderr = module.run_command(
        [systemctl, "show", "--property=ExecStart,UnitFileState", "--", NODE_UNIT]
    )
    # This directory is how sd_booted(3) tells whether systemd runs.
    if status != 0 and os.path.isdir("/run/systemd/system"):
        raise Refusal(f"Cannot read {NODE_UNIT}: {stderr.strip()}")
    command = re.search(r"argv\[\]=(.*?) ; ", stdout)
    if not command:
        return None
    return NodeUnit(config_flag(split_command(command.group(1))), enabled="UnitFileState=enabled" in stdout)


def split_command(line: str) -> List[str]:
    """ps and systemctl print arguments without quotes, so a flag's value runs up to the next flag or variable."""
    command, *flags = re.split(r" (?=[-$])", line)
    words = command.split()
    for flag in flags:
        words += re.split(r"[= ]", flag, maxsplit=1)
    return words
