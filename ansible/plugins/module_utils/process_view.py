"""Finds a file as another process sees it. A container, or a unit with BindPaths=, has its own mounts."""

import errno
import os
from typing import Optional, Tuple

# Linux follows this many symbolic links in one path.
MAX_LINKS = 40


def locate(root: str, path: str) -> str:
    """Returns the name by which this module can open the process's file. root is /proc/PID/root, or empty."""
    if not root or not os.path.isabs(path):
        return path
    seen = root + resolve(root, path)
    # billet's own unit has its own mounts too, and the plain path is easier to recognize in a report.
    return path if identity(seen) == identity(path) else seen


def is_link(root: str, path: str) -> bool:
    """Returns whether the process finds a symbolic link in the path's last component."""
    if root and os.path.isabs(path):
        directory, name = os.path.split(path)
        path = os.path.join(root + resolve(root, directory), name)
    return os.path.islink(path)


def resolve(root: str, path: str) -> str:
    """Follows symbolic links below root. The kernel would follow an absolute link from this module's root."""
    resolved, remaining, links = "/", path.split("/"), 0
    while remaining:
        step = os.path.normpath(os.path.join(resolved, remaining.pop(0)))
        if not os.path.islink(root + step):
            resolved = step
            continue
        links += 1
        if links > MAX_LINKS:
            raise OSError(errno.ELOOP, os.strerror(errno.ELOOP), root + path)
        target = os.readlink(root + step)
        remaining = target.split("/") + remaining
        if os.path.isabs(target):
            resolved = "/"
    return resolved


def identity(path: str) -> Optional[Tuple[int, int]]:
    try:
        status = os.stat(path)
    except OSError:
        return None
    return status.st_dev, status.st_ino
