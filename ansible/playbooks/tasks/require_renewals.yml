---
- name: Collect the nodes' progress
  ansible.builtin.set_fact:
    _progress: >-
      {{ dict(_checked | zip(_checked | map('extract', hostvars)
         | map(attribute='_renewal', default='not checked; remove --limit'))) }}
  vars:
    _checked: "{{ _nodes | reject('in', _abandoned) | list }}"

- name: Report the nodes' progress
  ansible.builtin.debug:
    msg:
      ready: "{{ _progress.values() | select('eq', 'ready') | list | length }} of {{ _progress | length }} nodes"
      nodes: "{{ _progress }}"
      given_up: "{{ _abandoned }}"

- name: Refuse to disconnect a node
  ansible.builtin.assert:
    that: _waiting | length == 0
    fail_msg: >-
      The retirement would disconnect {% for node in _waiting %}{{ node.key }} ({{ node.value }}){{
      ', ' if not loop.last else '.' }}{% endfor %} Wait for each node to renew, or issue it a new
      certificate. To give a node up, add its name to authority_abandoned_nodes. Nothing was changed.
    quiet: true
  vars:
    _waiting: "{{ _progress | dict2items | rejectattr('value', 'eq', 'ready') | list }}"
