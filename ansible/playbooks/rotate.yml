---
# plugins/plugin_utils/plans.py decides the steps.
- name: Check the inventory
  hosts: "{{ _controller_groups + ['localhost', 'all'] }}"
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
  hosts: "{{ _controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [vars/settings.yml]
  environment: "{{ _environment }}"
  vars:
    _playbook: rotate
    _checks_passed: "{{ _plan.passed | default(false) }}"
    _new: "{{ _plan.new or hostvars[_plan.active]._rotation.fingerprint }}"
  tasks:
    - name: Inspect the controllers
      ansible.builtin.import_tasks: tasks/inspect_controllers.yml

    - name: Preview the rotation
      ansible.builtin.import_tasks: tasks/preview.yml

    - name: Run billet ca rotate
      billetdev.authority.billet_ca:
        command: rotate
        checked: "{{ _controller.local }}"
        target: "{{ _target }}"
        binary: "{{ _billet_binary }}"
        config: "{{ _billet_config_file }}"
        user: "{{ _user }}"
        group: "{{ _group }}"
      register: _rotation
      when: "'rotate' in _steps"

    - name: Publish the new authority
      billetdev.authority.host_command:
        command: publish
        target: "{{ _target }}"
        flags: { fingerprint: "{{ _new }}", kms-key-id: "{{ _kms_key_id }}" }
      register: _publication
      throttle: 1
      when: "'publish' in _steps"

    - name: Adopt the new authority
      billetdev.authority.host_command:
        command: adopt
        target: "{{ _target }}"
        flags: { fingerprint: "{{ _new }}", allow-replacing-local: "{{ _plan.old }}" }
        superseded: "{{ _plan.old }}"
      when: "'adopt' in _steps"

    - name: Restart the controllers, the standby first
      ansible.builtin.include_tasks: tasks/restart.yml
      loop: "{{ _plan.restarts }}"
      loop_control: { loop_var: _restart, label: "{{ _restart.role }} {{ _restart.host }}" }
      vars: { _loaded_overlap: "{{ _new }}" }

    - name: Show the next steps
      ansible.builtin.debug:
        msg: "{{ [_publication.report.warnings | default([]), _plan.reminders, _next_steps, _failover_advice] | flatten }}"
      vars:
        _next_steps:
          - "The authority was rotated from {{ _plan.old }} to {{ _new }}. Before you retire, move the pin in
            the call of Terraform's authority module, if you use that module:"
          - '    fingerprint = "{{ _new }}"'
          - "Accept the rotation:"
          - "    terraform apply"
          - "    terraform output -json ansible_vars >authority.json"
          - "Then follow the nodes' renewals:"
          - "    ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true ANSIBLE_DISPLAY_OK_HOSTS=true
            ansible-playbook -i INVENTORY -e @authority.json billetdev.authority.retire --check"
      when: inventory_hostname == _plan.active
