---
# plugins/plugin_utils/plans.py decides the steps.
- name: Check the inventory
  hosts: "{{ _authority_controller_groups + ['localhost', 'all'] }}"
  strategy: linear
  gather_facts: false
  run_once: true # noqa: run-once[play]
  any_errors_fatal: true
  tags: [always]
  vars_files: [vars/settings.yml]
  pre_tasks:
    - name: Check the inventory
      ansible.builtin.import_tasks: tasks/check_inventory.yml

- name: Rotate the authority
  hosts: "{{ _authority_controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [vars/settings.yml]
  environment: "{{ _authority_environment }}"
  vars:
    _authority_playbook: rotate
    _authority_checks_passed: "{{ _authority_plan.passed | default(false) }}"
    _authority_new: "{{ _authority_plan.new or hostvars[_authority_plan.active]._authority_rotation.fingerprint }}"
  tasks:
    - name: Inspect the controllers
      ansible.builtin.import_tasks: tasks/inspect_controllers.yml

    - name: Preview the rotation
      ansible.builtin.import_tasks: tasks/preview.yml

    - name: Run billet ca rotate
      billetdev.authority.billet_ca:
        command: rotate
        checked: "{{ _authority_controller.local }}"
        target: "{{ _authority_target }}"
        binary: "{{ _authority_billet_binary }}"
        config: "{{ _authority_billet_config_file }}"
        user: "{{ _authority_user }}"
        group: "{{ _authority_group }}"
      register: _authority_rotation
      when: "'rotate' in _authority_steps"

    - name: Publish the new authority
      billetdev.authority.host_command:
        command: publish
        target: "{{ _authority_target }}"
        flags: { fingerprint: "{{ _authority_new }}", kms-key-id: "{{ _authority_kms_key_id }}" }
        failure_preface: >-
          {{ inventory_hostname }} has already rotated. Correct the cause of the following error, and run this playbook
          again before billet restarts.
      register: _authority_publication
      throttle: 1
      when: "'publish' in _authority_steps"

    - name: Adopt the new authority
      billetdev.authority.host_command:
        command: adopt
        target: "{{ _authority_target }}"
        flags: { fingerprint: "{{ _authority_new }}", allow-replacing-local: "{{ _authority_plan.old }}" }
        superseded: "{{ _authority_plan.old }}"
      when: "'adopt' in _authority_steps"

    - name: Restart the controllers, the standby first
      ansible.builtin.include_tasks: tasks/restart.yml
      loop: "{{ _authority_plan.restarts }}"
      loop_control: { loop_var: _authority_restart, label: "{{ _authority_restart.role }} {{ _authority_restart.host }}" }
      vars: { _authority_loaded_overlap: "{{ _authority_new }}" }

    - name: Show the next steps
      ansible.builtin.debug:
        msg: >-
          {{ [_authority_publication.report.warnings | default([]), _authority_plan.reminders,
              _authority_next_steps, _authority_failover_advice] | flatten }}
      vars:
        _authority_next_steps:
          - "The authority was rotated from {{ _authority_plan.old }} to {{ _authority_new }}. Before you retire, move the pin in
            the call of Terraform's authority module, if you use that module:"
          - '    fingerprint = "{{ _authority_new }}"'
          - "Accept the rotation. Without the output ansible_vars, edit authority.json instead of exporting it:"
          - "    terraform apply"
          - "    terraform output -json ansible_vars >authority.json"
          - "Back up the new authority: {{ _authority_guides }}backup.md#back-up-the-authority"
          - "Then follow the nodes' renewals:"
          # Ansible's YAML output folds a text that has no line break, which would cut the variables off the command.
          - "\n    ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true ANSIBLE_DISPLAY_OK_HOSTS=true
            ansible-playbook -i INVENTORY -e @authority.json billetdev.authority.retire --check"
      when: inventory_hostname == _authority_plan.active
