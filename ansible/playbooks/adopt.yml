---
- name: Check the inventory
  hosts: localhost:all
  gather_facts: false
  run_once: true # noqa: run-once[play]
  any_errors_fatal: true
  tags: [always]
  vars_files: [vars/settings.yml]
  tasks:
    - name: Check the inventory
      ansible.builtin.import_tasks: tasks/check_inventory.yml

- name: Adopt the published authority
  hosts: "{{ _controller_groups }}"
  gather_facts: false
  become: true
  tags: [adopt]
  vars_files: [vars/settings.yml]
  environment: "{{ _environment }}"
  tasks:
    - name: Check the variables
      ansible.builtin.import_tasks: tasks/check_variables.yml

    - name: Prepare the host
      ansible.builtin.import_tasks: tasks/prepare_host.yml

    - name: Adopt the authority
      ansible.builtin.command:
        argv: "{{ [_binary, 'adopt', '--fingerprint=' ~ authority_fingerprint] + _flags }}"
        expand_argument_vars: false
      register: _adoption
      changed_when: _adoption.stdout | default('') is match('{') and (_adoption.stdout | from_json).changed
      when: not ansible_check_mode

    - name: Require billet's access to the authority
      ansible.builtin.import_tasks: tasks/require_access.yml
      vars: { _report: "{{ _adoption.stdout | default('{}') | from_json }}" }

    - name: Show the command's advice
      ansible.builtin.debug:
        msg: "{{ _advice }}"
      vars:
        _report: "{{ _adoption.stdout | default('{}') | from_json }}"
        _advice: "{{ _report.warnings | default([]) + [_report.message | default('')] | select | list }}"
      when: _advice | length > 0

    - name: Predict the adoption
      ansible.builtin.import_tasks: tasks/predict_adoption.yml
      when: ansible_check_mode
