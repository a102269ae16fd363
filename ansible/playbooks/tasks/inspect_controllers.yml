---
# Sets _authority_plan to the steps of the playbook that _authority_playbook names.
- name: Check the variables
  billetdev.authority.check_variables:
    playbook: "{{ _authority_playbook }}"
  register: _authority_variables

- name: Read the authority, the unit and the node port
  billetdev.authority.controller_info:
    target: "{{ _authority_target }}"
    unit: "{{ _authority_unit }}"
    user: "{{ _authority_user }}"
    config: "{{ _authority_billet_config_file }}"
    overlap_file: "{{ _authority_overlap_file }}"
    restart_command: "{{ _authority_restart_command }}"
  register: _authority_controller
  # The next task refuses an unreachable controller, and says why.
  ignore_unreachable: true
  any_errors_fatal: false

- name: Check that the controllers and the store agree # noqa: run-once[task]
  billetdev.authority.check_controllers:
    playbook: "{{ _authority_playbook }}"
    hosts: "{{ _authority_controllers }}"
    fingerprint: "{{ _authority_fingerprint }}"
  register: _authority_plan
  run_once: true
