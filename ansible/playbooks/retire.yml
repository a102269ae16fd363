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

- name: Inspect the controllers
  hosts: "{{ _authority_controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [vars/settings.yml, vars/nodes.yml]
  environment: "{{ _authority_environment }}"
  vars:
    _authority_playbook: retire
  tasks:
    - name: Inspect the controllers
      ansible.builtin.import_tasks: tasks/inspect_controllers.yml

    - name: Find the nodes
      ansible.builtin.import_tasks: tasks/find_nodes.yml
      vars:
        _authority_server_runs: >-
          {{ _authority_plan.restarts | length > 0
             and (_authority_controller.unit_state == 'running' or _authority_controller.presented is truthy) }}

- name: Inspect the nodes
  # The default serves --list-hosts and --syntax-check, which run no task.
  hosts: "{{ _authority_candidate_patterns | default(_authority_node_groups + _authority_controller_groups) }}"
  gather_facts: false
  # billet runs under the login account on a Mac.
  become: "{{ 'macos' not in group_names }}"
  vars_files: [vars/settings.yml, vars/nodes.yml]
  tasks:
    # The next play reports every failure. Without ignore_errors, Ansible would drop a controller
    # that is also a node from that play.
    - name: Read the node's certificates
      billetdev.authority.node_info:
        authority: "{{ _authority_shared_plan.signer_certificate if _authority_shared_plan.restarts else '' }}"
        config: "{{ _authority_billet_config_file }}"
        binary: "{{ _authority_billet_binary }}"
        node_groups: "{{ _authority_node_groups }}"
        abandoned: "{{ _authority_abandoned }}"
      register: _authority_node
      ignore_errors: true
      ignore_unreachable: true

- name: Retire the previous authority
  hosts: "{{ _authority_controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [vars/settings.yml, vars/nodes.yml]
  environment: "{{ _authority_environment }}"
  vars:
    _authority_checks_passed: "{{ _authority_plan.passed | default(false) and _authority_renewals.passed | default(false) }}"
  tasks:
    - name: Check that every node has renewed # noqa: run-once[task]
      billetdev.authority.check_nodes:
        plan: "{{ _authority_plan }}"
        hosts: "{{ _authority_candidate_hosts }}"
        doubtful: "{{ _authority_candidates.doubtful }}"
        unloadable: "{{ _authority_candidates.unloadable }}"
        abandoned: "{{ _authority_abandoned }}"
      register: _authority_renewals
      run_once: true

    - name: Report the nodes' progress
      ansible.builtin.debug:
        msg: "{{ _authority_renewals.report }}"
      when: _authority_checks_passed and inventory_hostname == _authority_plan.active

    - name: Preview the retirement
      ansible.builtin.import_tasks: tasks/preview.yml

    - name: Record that a restart is due
      ansible.builtin.import_tasks: tasks/record_overlap.yml
      vars: { _authority_loaded_overlap: "{{ _authority_plan.new }}" }
      when: "'record' in _authority_steps"

    # With the aws-ssm backend each retirement also publishes, so the controllers take turns.
    - name: Run billet ca retire
      billetdev.authority.billet_ca:
        command: retire
        checked: "{{ _authority_controller.local }}"
        target: "{{ _authority_target }}"
        binary: "{{ _authority_billet_binary }}"
        config: "{{ _authority_billet_config_file }}"
        user: "{{ _authority_user }}"
        group: "{{ _authority_group }}"
      throttle: 1
      when: "'retire' in _authority_steps"

    # A certificate of billet v0.3.24 does not name its predecessor, so dropping that key needs consent.
    - name: Publish the retirement
      billetdev.authority.host_command:
        command: publish
        target: "{{ _authority_target }}"
        flags:
          fingerprint: "{{ _authority_plan.new }}"
          allow-replacing-published: "{{ _authority_plan.old }}"
          kms-key-id: "{{ _authority_kms_key_id }}"
      register: _authority_publication
      when: "'publish' in _authority_steps"

    - name: Restart the controllers, the standby first
      ansible.builtin.include_tasks: tasks/restart.yml
      loop: "{{ _authority_plan.restarts }}"
      loop_control: { loop_var: _authority_restart, label: "{{ _authority_restart.role }} {{ _authority_restart.host }}" }
      vars: { _authority_loaded_overlap: "" }

    - name: Show the next steps
      ansible.builtin.debug:
        msg: >-
          {{ [_authority_publication.report.warnings | default([]), _authority_next_steps,
              _authority_failover_advice, _authority_renewals.reminders] | flatten }}
      vars:
        # Empty if an earlier run, or billet itself, has published the retirement. An older binary
        # reports nothing either, and keeps no copy of a file store.
        _authority_kept: "{{ _authority_publication.report.dropped_previous | default({}) }}"
        _authority_keeps: >-
          {{ 'keeps its old document as ' ~ _authority_kept['copy'] if 'copy' in _authority_kept else
             'keeps its old document as version ' ~ _authority_kept.version if 'version' in _authority_kept else
             'may keep its old document' }}
        _authority_next_steps:
          - "The previous authority was retired, and only {{ _authority_plan.new }} remains."
          - "If Terraform still pins the previous authority, move the pin to {{ _authority_plan.new }}.
            Then update the trust bundle:"
          - "    terraform apply"
          - "The store {{ _authority_keeps }}, which holds both the old and the current key."
          - "Copies of the old key also remain in ca.superseded-*, /var/lib/billet/upgrades and billet's backups."
          - "Delete the copied files once every node has reconnected and you need no undo:
            {{ _authority_guides }}ca-repair.md#delete-old-keys"
      when: inventory_hostname == _authority_plan.active and _authority_plan.restarts | length > 0
