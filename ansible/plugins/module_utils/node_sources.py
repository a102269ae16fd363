"""Finds the configuration with which a host runs billet's node."""

import os
import re
from typing import Dict, List, NamedTuple, Optional

from ansible.module_utils.basic import AnsibleModule

from .errors import Refusal

PROC = "/proc"
NODE_UNIT = "billet-node.service"
# The flags of "billet node" whose value may be the next word. The other flags are booleans.
VALUE_FLAGS = ("config", "ca-fingerprint", "join-token")
# The spellings that Go's flag package accepts.
TRUE = ("1", "t", "T", "true", "TRUE", "True")


class Source(NamedTuple):
    config: str
    # The root directory of the node's process. Empty for the host's own view of the files.
    root: str = ""


class NodeUnit(NamedTuple):
    # Its config is empty if the command does not name the file.
    source: Source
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
    if not runs_node(words) or not (is_billet(words[0], binary) or is_billet(program_of(directory), binary)):
        return None
    config = config_flag(words) or default_config(directory)
    if not os.path.isabs(config):
        config = os.path.join(os.readlink(f"{directory}/cwd"), config)
    return Source(config, root_of(directory))


def root_of(directory: str) -> str:
    root = f"{directory}/root"
    # exists is false for another account's process, unless this module runs as root.
    return root if os.path.exists(root) else ""


def program_of(directory: str) -> str:
    try:
        return os.readlink(f"{directory}/exe")
    except (FileNotFoundError, PermissionError):
        return ""


def runs_node(words: List[str]) -> bool:
    """An enrollment and a subcommand, such as "billet node receipt", do not show which file the node uses."""
    if words[1:2] != ["node"]:
        return False
    has_subcommand = bool(re.match(r"[^-]", "".join(words[2:3])))
    return not has_subcommand and parse_flags(words).get("enroll") not in TRUE


def is_billet(program: str, binary: str) -> bool:
    return program == binary or os.path.basename(program).startswith("billet")


def config_flag(words: List[str]) -> str:
    return parse_flags(words).get("config", "")


def parse_flags(words: List[str]) -> Dict[str, str]:
    """Go accepts one dash or two, and the last value wins."""
    flags, remaining = {}, iter(words)
    for word in remaining:
        if word.startswith("-"):
            name, equals, value = word.lstrip("-").partition("=")
            if not equals:
                value = next(remaining, "") if name in VALUE_FLAGS else "true"
            flags[name] = value
    return flags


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
    nodes = (words for words in commands if runs_node(words) and is_billet(words[0], binary))
    return sorted({Source(config_flag(words) or default) for words in nodes})


def node_unit(module: AnsibleModule) -> Optional[NodeUnit]:
    """Returns how systemd would start the node, drop-ins included, or None if there is no such unit."""
    systemctl = module.get_bin_path("systemctl")
    if not systemctl:
        return None
    status, stdout, stderr = module.run_command(
        [systemctl, "show", "--property=ExecStart,UnitFileState,MainPID", "--", NODE_UNIT]
    )
    # This directory is how sd_booted(3) tells whether systemd runs.
    if status != 0 and os.path.isdir("/run/systemd/system"):
        raise Refusal(f"Cannot read {NODE_UNIT}: {stderr.strip()}")
    command = re.search(r"argv\[\]=(.*?) ; ", stdout)
    if not command:
        return None
    # While the unit runs, its paths mean what they mean to its process. A stopped unit has the ID 0.
    pid = re.search(r"^MainPID=(\d+)", stdout, re.MULTILINE)
    source = Source(config_flag(split_command(command.group(1))), root_of(f"{PROC}/{pid.group(1)}") if pid else "")
    return NodeUnit(source, enabled="UnitFileState=enabled" in stdout)


def split_command(line: str) -> List[str]:
    """ps and systemctl print arguments without quotes, so a flag's value runs up to the next flag or variable."""
    command, *flags = re.split(r" (?=[-$])", line)
    words = command.split()
    for flag in flags:
        words += [flag] if re.match(r"\S*=", flag) else flag.split(" ", 1)
    return words
