"""Reads certificates on a host."""

import re
from typing import List

CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----")


def read_certificates(path: str) -> List[str]:
    """Returns only the file's certificates, so no key leaves the host if the path names a key."""
    with open(path, encoding="ascii", errors="replace") as file:
        return CERTIFICATE.findall(file.read())
