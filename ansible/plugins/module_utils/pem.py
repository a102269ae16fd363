"""Reads PEM as billet does, by the rules of Go's encoding/pem.

OpenSSL and cryptography each accept files that Go rejects, and reject files that Go accepts. With
either library, a node that cannot start would count as ready, and a working node would be refused.
"""

import re
from typing import List, NamedTuple

# Each marker needs a line of its own, without indentation or a byte order mark.
BLOCK = re.compile(
    r"^-----BEGIN (?P<label>.*)-----[ \t]*\r?\n"
    r"(?P<headers>(?:[^:\n]*:.*\n)*)"
    r"(?P<body>[A-Za-z0-9+/= \t\r\n]*)"
    r"^-----END (?P=label)-----[ \t]*(?:\r?\n|\Z)",
    re.MULTILINE,
)
BASE64 = re.compile(r"(?:[^=]{4})*(?:[^=]{2}==|[^=]{3}=)?")


class Block(NamedTuple):
    label: str
    has_headers: bool
    # The block as encode writes it.
    text: str


def read_text(path: str) -> str:
    """Keeps the line endings, because for Go a carriage return alone ends no line."""
    with open(path, encoding="ascii", errors="replace", newline="") as file:
        return file.read()


def decode(text: str) -> List[Block]:
    """Returns the blocks that Go does not skip."""
    return [
        Block(label, bool(headers), encode(label, body))
        for label, headers, body in BLOCK.findall(text)
        if BASE64.fullmatch("".join(body.split()))
    ]


def encode(label: str, body: str) -> str:
    """Returns a block in the form that every library reads. body is base64 with any white space."""
    lines = re.findall(".{1,64}", "".join(body.split()))
    return "\n".join([f"-----BEGIN {label}-----", *lines, f"-----END {label}-----"])
