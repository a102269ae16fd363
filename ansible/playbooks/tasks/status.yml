---
# Sets _status to the JSON report of the status command, which writes nothing.
- name: Compare the controller with the store
  ansible.builtin.command:
    argv: "{{ [_binary, 'status'] + _flags }}"
    expand_argument_vars: false
  register: _status_command
  check_mode: false
  changed_when: false
  failed_when: false

- name: Require a readable controller and store
  ansible.builtin.assert:
    that: _status_command.rc | default(1) in [0, 2] and _status_command.stdout is match('{')
    fail_msg: >-
      {{ _binary }} status failed on {{ inventory_hostname }}.
      {{ _status_command.stderr | default('', true) or _status_command.msg ~
         '. If the binary is missing, run billetdev.authority.adopt with authority_binary_dir.' }}
    quiet: true

- name: Record the comparison
  ansible.builtin.set_fact:
    _status: "{{ _status_command.stdout | from_json }}"

- name: Require billet's access to the authority
  ansible.builtin.import_tasks: require_access.yml
  vars: { _report: "{{ _status }}" }
