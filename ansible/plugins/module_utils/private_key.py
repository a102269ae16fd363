"""Compares a private key with a certificate on the host, so that the key never leaves the host."""

import errno
import os
import ssl
from contextlib import contextmanager
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Iterator

from . import pem


def load_key(text: str) -> str:
    """Returns the block that billet takes from node.key, or ""."""
    return next((block.text for block in pem.decode(text) if f" {block.label}".endswith(" PRIVATE KEY")), "")


def is_key_of(certificate: str, key: str) -> bool:
    """Takes one PEM block each. Raises OSError if the comparison could not run."""
    with in_file(certificate) as certificate_path, in_pipe(key) as key_path:
        try:
            # Without a password, OpenSSL would ask for the password of an encrypted key.
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(certificate_path, key_path, password=lambda: b"")
        except OSError:
            # After OpenSSL has tried to seek in a pipe, Python reports that errno in place of the SSLError.
            return False
    return True


@contextmanager
def in_file(certificate: str) -> Iterator[str]:
    """A Mac that is short of pipe memory gives a pipe 512 bytes, which hold billet's key but not its certificate."""
    with NamedTemporaryFile() as file:
        try:
            Path(file.name).write_bytes(f"{certificate}\n".encode())
        except OSError as error:
            # A failed write names no file, and the report would blame the key's path.
            raise OSError(error.errno, error.strerror, file.name) from error
        yield file.name


@contextmanager
def in_pipe(key: str) -> Iterator[str]:
    """The ssl module reads only from paths. A pipe has a path, and puts no copy of a key on the disk."""
    content = f"{key}\n".encode()
    reader, writer = os.pipe()
    try:
        # A blocking write that exceeds the pipe's capacity would never return.
        os.set_blocking(writer, False)
        with open(writer, "wb", buffering=0) as pipe:
            if pipe.write(content) != len(content):
                raise OSError(errno.EMSGSIZE, "the key does not fit in a pipe")
        path = f"/dev/fd/{reader}"
        # A host without /dev/fd must not look like a host with a wrong key.
        os.stat(path)
        yield path
    finally:
        os.close(reader)
