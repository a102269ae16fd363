#!/usr/bin/python

DOCUMENTATION = """
module: certificate_info
short_description: Read a node's certificate and the certificates that it trusts, and check its key
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import os
import ssl

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.certificates import read_certificates, read_loadable_certificates
from ..module_utils.errors import Result, run_module
from ..module_utils.process_view import locate


def read(module: AnsibleModule) -> Result:
    root = module.params["root"]
    cert, ca, key = (locate(root, module.params[name]) for name in ("cert", "ca", "key"))
    try:
        found = {
            "cert": "\n".join(read_certificates(cert)),
            "ca": "\n".join(read_certificates(ca)),
            "loadable_ca": "\n".join(read_loadable_certificates(ca)),
        }
    except OSError as error:
        absent = isinstance(error, (FileNotFoundError, NotADirectoryError)) and not os.path.lexists(cert)
        return {"cert_path": cert, "error": f"{error.filename}: {error.strerror}", "absent": absent}
    # billet.yaml must name the key, but an inventory need not. "billet ca issue" puts it here.
    beside = locate(root, os.path.splitext(module.params["cert"])[0] + ".key")
    key = key or (beside if os.path.lexists(beside) else "")
    return {**found, "cert_path": cert, "key_error": compare_key(cert, key) if key else ""}


def compare_key(cert: str, key: str) -> str:
    """Returns why the key is not the certificate's key. OpenSSL compares them, so no key leaves the host."""
    try:
        # Without a password, OpenSSL would ask for the password of an encrypted key.
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(cert, key, password=lambda: b"")
    except ssl.SSLError:
        return f"{key} is not the certificate's private key"
    except OSError as error:
        return f"{key}: {error.strerror}"
    return ""


if __name__ == "__main__":
    ARGUMENTS = {name: {"required": True, "no_log": False} for name in ("cert", "ca", "key", "root")}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), read)
