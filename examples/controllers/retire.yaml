# Ends a rotation once every node has renewed. In check mode it only reports the nodes' progress.
# AWX cannot select a collection's playbook, so a job template selects this file.
# Set ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true, or Ansible drops the nodes of a broken inventory file.
- name: Retire the previous authority
  ansible.builtin.import_playbook: billetdev.authority.retire
