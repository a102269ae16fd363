---
# Ansible skips a play that matches no host and exits with status 0. The plays that import this file
# therefore match every host, including localhost. Nothing here connects to a host.
#
# Ansible stops if it cannot load the variables of a host that runs a task, such as an unrelated
# group's vault. Only the play's first host runs these tasks, so the controllers come first.
- name: Check that a controller matches
  ansible.builtin.assert:
    that: _authority_controllers | intersect(ansible_play_hosts_all) | length > 0
    fail_msg: >-
      No controller matches. Put the controllers in the inventory group control_plane, and check -i
      and --limit. Nothing was changed.
    quiet: true

# After pre_tasks, ansible-core 2.16 would load every host's variables to flush the handlers.
- name: End the check of the inventory
  ansible.builtin.meta: end_play
