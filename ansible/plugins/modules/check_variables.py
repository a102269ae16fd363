#!/usr/bin/python
# Only the documentation of the action plugin with the same name.

DOCUMENTATION = """
module: check_variables
short_description: Check the variables that a playbook reads
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""
