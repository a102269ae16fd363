#!/usr/bin/python
# Only the documentation of the action plugin with the same name.

DOCUMENTATION = """
module: signer_info
short_description: Find the authority that signed each node of a host
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""
