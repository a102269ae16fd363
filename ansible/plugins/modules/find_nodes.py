#!/usr/bin/python
# Only the documentation of the action plugin with the same name.

DOCUMENTATION = """
module: find_nodes
short_description: List the hosts that retire must inspect
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""
