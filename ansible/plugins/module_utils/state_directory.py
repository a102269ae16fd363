"""Checks billet's state directory."""

import os
import pwd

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
