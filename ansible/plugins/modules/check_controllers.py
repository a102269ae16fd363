#!/usr/bin/python
# Only the documentation of the action plugin with the same name.

DOCUMENTATION = """
module: check_controllers
short_description: Check that the controllers and the store agree, and plan the steps
description:
  - Internal to this collection's playbooks. The arguments can change in any release.
author: The terraform-provider-billet maintainers
"""
