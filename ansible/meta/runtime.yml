---
# The command module's expand_argument_vars first appeared in 2.16.
requires_ansible: ">=2.16.0"
