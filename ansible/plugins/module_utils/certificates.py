"""Reads certificates on a host. Only certificates are returned, so no key leaves the host if a path names a key."""

import re
from typing import List

from . import pem

LABEL = "CERTIFICATE"
CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]+)-----END CERTIFICATE-----")


def read_certificates(path: str) -> List[str]:
    return find_certificates(pem.read_text(path))


def find_certificates(text: str) -> List[str]:
    """Returns every certificate that a reader of the text would see, even if billet skips the certificate."""
    return [pem.encode(LABEL, body) for body in CERTIFICATE.findall(text)]


def load_bundle(text: str) -> List[str]:
    """Returns the certificates that billet takes from ca.crt."""
    return [block.text for block in pem.decode(text) if block.label == LABEL and not block.has_headers]


def load_leaf(text: str) -> str:
    """Returns the certificate that billet takes from node.crt, or "". The certificate must be the first block."""
    return "".join(block.text for block in pem.decode(text)[:1] if block.label == LABEL)
