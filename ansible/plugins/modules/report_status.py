#!/usr/bin/python
# Only the documentation of the action plugin with the same name.

DOCUMENTATION = """
module: report_status
short_description: Describe the controllers and the signers of the nodes
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""
