"""Reads certificates on a host."""

import re
from typing import List

CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----")
# Go skips a certificate unless each marker has a line of its own, without indentation or a byte order mark.
LOADABLE_CERTIFICATE = re.compile(
    r"^-----BEGIN CERTIFICATE-----[ \t]*\r?\n[A-Za-z0-9+/= \t\r\n]+\n-----END CERTIFICATE-----(?=[ \t]*(?:\r?\n|\Z))",
    re.MULTILINE,
)


def read_certificates(path: str) -> List[str]:
    """Returns only the file's certificates, so no key leaves the host if the path names a key."""
    with open(path, encoding="ascii", errors="replace") as file:
        return CERTIFICATE.findall(file.read())


def read_loadable_certificates(path: str) -> List[str]:
    """Returns those results of read_certificates that billet loads. For Go, a carriage return alone ends no line."""
    with open(path, encoding="ascii", errors="replace", newline="") as file:
        return [re.sub(r"\r\n?", "\n", pem) for pem in LOADABLE_CERTIFICATE.findall(file.read())]
