#!/usr/bin/python

DOCUMENTATION = """
module: listener_info
short_description: Read the certificate that this host's billet presents to nodes
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import errno
import socket
import ssl
import time
from typing import Optional, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import Result, run_module

WILDCARDS = ("", "0.0.0.0", "::")
FOREIGN_ADDRESS_ERRORS = (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT, errno.EHOSTUNREACH, errno.EINVAL, errno.ENETUNREACH)
HANDSHAKE_SECONDS = 10
POLL_SECONDS = 0.5


def probe(module: AnsibleModule) -> Result:
    """Returns presented, the server's certificate, or None if nothing answers.

    If error is set, the probe could not tell or the server did not stay up, and the caller must refuse.
    """
    listen, settle_seconds = module.params["listen"], module.params["settle_seconds"]
    deadline = time.monotonic() + module.params["wait_seconds"]
    while True:
        presented, failure = None, None
        try:
            presented = fetch_certificate(listen)
            if presented and settle_seconds:
                time.sleep(settle_seconds)
                # billet issues itself a certificate at each start.
                if fetch_certificate(listen) != presented:
                    failure = f"billet answered on {listen}, and exited within {settle_seconds:g} seconds."
        except (OSError, ValueError) as error:
            failure = f"Cannot tell whether billet answers on its server.listen, {listen}: {error}."
        if presented or time.monotonic() >= deadline:
            return {"presented": presented, "error": failure}
        time.sleep(POLL_SECONDS)


def fetch_certificate(listen: str) -> Optional[str]:
    host, _, port = listen.rpartition(":")
    host = host.strip("[]")
    # Go's wildcard listeners accept IPv4, whichever wildcard is configured.
    host = "127.0.0.1" if host in WILDCARDS else host
    # The control node verifies the certificate, so that it can tell a wrong authority from silence.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    for family, kind, _, _, address in socket.getaddrinfo(host, int(port), type=socket.SOCK_STREAM):
        # A pair shares one configuration, so the address may be the other controller's.
        if not is_own_address(family, address):
            continue
        try:
            with socket.socket(family, kind) as connection:
                connection.settimeout(HANDSHAKE_SECONDS)
                connection.connect(address)
                with context.wrap_socket(connection) as session:
                    certificate = session.getpeercert(binary_form=True)
                    return ssl.DER_cert_to_PEM_cert(certificate) if certificate else None
        except (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
            continue
        except OSError as error:
            # Python 3.6 reports a connection that closes during the handshake as error 0.
            if error.errno != 0:
                raise
    return None


def is_own_address(family: int, address: Tuple[object, ...]) -> bool:
    """Asks the kernel for a route from the address to itself, which sends no packet.

    A bind alone would not tell, because ip_nonlocal_bind lets a standby bind a floating address.
    """
    try:
        with socket.socket(family, socket.SOCK_DGRAM) as route:
            # IPv4 refuses a foreign source. IPv6 accepts any source, but chooses the destination
            # as the source if the destination is local.
            if family == socket.AF_INET:
                route.bind((address[0], 0))
            route.connect(address)
            return bool(route.getsockname()[0] == address[0])
    except OSError as error:
        if error.errno in FOREIGN_ADDRESS_ERRORS:
            return False
        raise


if __name__ == "__main__":
    SECONDS = {"type": "float", "default": 0}
    ARGUMENTS = {"listen": {"required": True}, "wait_seconds": SECONDS, "settle_seconds": SECONDS}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), probe)
