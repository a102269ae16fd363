---
# Sets _plan to the steps of the playbook that _playbook names.
- name: Check the variables
  billetdev.authority.check_variables:
    playbook: "{{ _playbook }}"
  register: _variables

- name: Read the authority, the unit and the node port
  billetdev.authority.controller_info:
    target: "{{ _target }}"
    unit: "{{ _unit }}"
    user: "{{ _user }}"
    config: "{{ _billet_config_file }}"
    overlap_file: "{{ _overlap_file }}"
    restart_command: "{{ _restart_command }}"
  register: _controller
  # The next task refuses an unreachable controller, and says why.
  ignore_unreachable: true
  any_errors_fatal: false

- name: Check that the controllers and the store agree # noqa: run-once[task]
  billetdev.authority.check_controllers:
    playbook: "{{ _playbook }}"
    hosts: "{{ _controllers }}"
    fingerprint: "{{ _fingerprint }}"
  register: _plan
  run_once: true
