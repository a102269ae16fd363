#!/usr/bin/python

DOCUMENTATION = """
module: certificate_info
short_description: Read a node's certificate and the certificates that it trusts, and check its key
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""

import os
import stat

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.certificates import find_certificates, load_bundle, load_leaf
from ..module_utils.errors import Result, run_module
from ..module_utils.pem import read_text
from ..module_utils.private_key import is_key_of, load_key
from ..module_utils.process_view import is_link, locate

NO_FILE = (FileNotFoundError, NotADirectoryError, IsADirectoryError)


def read(module: AnsibleModule) -> Result:
    """Returns the fields of NodeFiles."""
    root, named = module.params["root"], [module.params[name] for name in ("cert", "ca", "key")]
    cert, ca, key = (locate(root, path) for path in named)
    try:
        cert_text, ca_text = read_text(cert), read_text(ca)
    except OSError as error:
        absent = isinstance(error, NO_FILE) and not os.path.lexists(cert)
        return {"cert_path": cert, "error": f"{error.filename}: {error.strerror}", "absent": absent}
    # billet.yaml must name the key, but an inventory need not. "billet ca issue" puts it here.
    beside = locate(root, os.path.splitext(module.params["cert"])[0] + ".key")
    key = key or (beside if os.path.lexists(beside) else "")
    return {
        "cert_path": cert,
        "ca_path": ca,
        "key_path": key,
        "ca": "\n".join(find_certificates(ca_text)),
        "loadable_ca": "\n".join(load_bundle(ca_text)),
        "chain": load_bundle(cert_text)[1:],
        "links": [path for path in named if is_link(root, path)],
        **read_pair(cert, cert_text, key),
    }


def read_pair(cert_path: str, cert_text: str, key_path: str) -> Result:
    """Returns the node's certificate, and the findings about the key."""
    loaded = load_leaf(cert_text)
    # If billet skips the first certificate, the key shows whether the next certificate is the node's own.
    candidates = [leaf for leaf in (loaded, *find_certificates(cert_text)[:1]) if leaf]
    found: Result = {"cert": candidates[0] if candidates else "", "malformed": []}
    try:
        found["key_mode"] = stat.S_IMODE(os.stat(key_path).st_mode)
        key_text = read_text(key_path)
        key = load_key(key_text)
        matching = [leaf for leaf in candidates if is_key_of(leaf, key)]
    except OSError as error:
        if not key_path:
            found["key_unchecked"] = "no key is named"
        # billet may have a permission that Ansible lacks, but cannot read a file that is not there.
        elif error.filename == key_path and isinstance(error, NO_FILE):
            found["key_error"] = f"{key_path}: {error.strerror}"
        else:
            found["key_unchecked"] = f"{error.filename or key_path}: {error.strerror}"
    else:
        if matching:
            found["cert"] = matching[0]
        elif not key and "PRIVATE KEY" in key_text:
            found["malformed"].append(key_path)
        else:
            found["key_error"] = f"{key_path} is not the certificate's private key"
    if found["cert"] != loaded:
        found["malformed"].append(cert_path)
    return found


if __name__ == "__main__":
    ARGUMENTS = {name: {"required": True, "no_log": False} for name in ("cert", "ca", "key", "root")}
    run_module(AnsibleModule(ARGUMENTS, supports_check_mode=True), read)
