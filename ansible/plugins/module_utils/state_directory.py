"""Checks billet's state directory."""

import os
import pwd
import socket
from contextlib import suppress

from .errors import Refusal


def require_owner(state_dir: str, user: str) -> None:
    """The status command compares the files with their directory, and does not know billet's account."""
    uid = os.stat(state_dir).st_uid
    try:
        owner = pwd.getpwuid(uid).pw_name
    except KeyError:
        owner = f"the user ID {uid}"
    if owner != user:
        raise Refusal(
            f"{state_dir} belongs to {owner}, not to {user}. Set billet_service_user to the account that billet "
            f"runs as, or give the directory and its files to {user}."
        )


def identify(state_dir: str) -> str:
    """Returns a text that is the same only for one directory of one machine, whatever path leads there.

    Hosts that were cloned from one image can share their machine ID and their name, but not the ID
    of their boot. Containers share that ID, but not their name.
    """
    boot = ""
    with suppress(FileNotFoundError), open("/proc/sys/kernel/random/boot_id", encoding="ascii") as file:
        boot = file.read().strip()
    found = os.stat(state_dir)
    return f"{socket.gethostname()} {boot} {found.st_dev} {found.st_ino}"
