---
# Restarts billet and then records what the server has loaded: the overlap that ends in the
# fingerprint _loaded_overlap, or no overlap if that variable is empty.
- name: Restart billet # noqa: command-instead-of-shell
  # The variable holds a shell command, which may chain a health check.
  ansible.builtin.shell: >-
    {{ _restart_command if _restart_command is string else _restart_command | map('quote') | join(' ') }}
  throttle: 1
  changed_when: true

- name: Record that the server has loaded the overlap
  ansible.builtin.import_tasks: record_overlap.yml
  when: _loaded_overlap | length > 0

- name: Record that the server has dropped the old authority
  ansible.builtin.file:
    path: "{{ _overlap_file }}"
    state: absent
  when: _loaded_overlap | length == 0
