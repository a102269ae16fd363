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

- name: Inspect the controllers
  hosts: "{{ _controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [vars/settings.yml, vars/nodes.yml]
  environment: "{{ _environment }}"
  vars:
    _playbook: retire
  tasks:
    - name: Inspect the controllers
      ansible.builtin.import_tasks: tasks/inspect_controllers.yml

    - name: Find the nodes
      ansible.builtin.import_tasks: tasks/find_nodes.yml
      vars:
        _server_runs: >-
          {{ _plan.restarts | length > 0 and (_controller.unit_state == 'running' or _controller.presented is truthy) }}

- name: Inspect the nodes
  # The default serves --list-hosts and --syntax-check, which run no task.
  hosts: "{{ _candidate_patterns | default(_node_groups + _controller_groups) }}"
  gather_facts: false
  # billet runs under the login account on a Mac.
  become: "{{ 'macos' not in group_names }}"
  vars_files: [vars/settings.yml, vars/nodes.yml]
  tasks:
    # The next play reports every failure. Without ignore_errors, Ansible would drop a controller
    # that is also a node from that play.
    - name: Read the node's certificates
      billetdev.authority.node_info:
        authority: "{{ _shared_plan.signer_certificate if _shared_plan.restarts else '' }}"
        config: "{{ _billet_config_file }}"
        binary: "{{ _billet_binary }}"
        node_groups: "{{ _node_groups }}"
        abandoned: "{{ _abandoned }}"
      register: _node
      ignore_errors: true
      ignore_unreachable: true

- name: Retire the previous authority
  hosts: "{{ _controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [vars/settings.yml, vars/nodes.yml]
  environment: "{{ _environment }}"
  vars:
    _checks_passed: "{{ _plan.passed | default(false) and _renewals.passed | default(false) }}"
  tasks:
    - name: Check that every node has renewed # noqa: run-once[task]
      billetdev.authority.check_nodes:
        plan: "{{ _plan }}"
        hosts: "{{ _candidate_hosts }}"
        doubtful: "{{ _candidates.doubtful }}"
        unloadable: "{{ _candidates.unloadable }}"
        abandoned: "{{ _abandoned }}"
      register: _renewals
      run_once: true

    - name: Report the nodes' progress
      ansible.builtin.debug:
        msg: "{{ _renewals.report }}"
      when: _checks_passed and inventory_hostname == _plan.active

    - name: Preview the retirement
      ansible.builtin.import_tasks: tasks/preview.yml

    - name: Record that a restart is due
      ansible.builtin.import_tasks: tasks/record_overlap.yml
      vars: { _loaded_overlap: "{{ _plan.new }}" }
      when: "'record' in _steps"

    # With the aws-ssm backend each retirement also publishes, so the controllers take turns.
    - name: Run billet ca retire
      billetdev.authority.billet_ca:
        command: retire
        checked: "{{ _controller.local }}"
        target: "{{ _target }}"
        binary: "{{ _billet_binary }}"
        config: "{{ _billet_config_file }}"
        user: "{{ _user }}"
        group: "{{ _group }}"
      throttle: 1
      when: "'retire' in _steps"

    # A certificate of billet v0.3.24 does not name its predecessor, so dropping that key needs consent.
    - name: Publish the retirement
      billetdev.authority.host_command:
        command: publish
        target: "{{ _target }}"
        flags:
          fingerprint: "{{ _plan.new }}"
          allow-replacing-published: "{{ _plan.old }}"
          kms-key-id: "{{ _kms_key_id }}"
      register: _publication
      when: "'publish' in _steps"

    - name: Restart the controllers, the standby first
      ansible.builtin.include_tasks: tasks/restart.yml
      loop: "{{ _plan.restarts }}"
      loop_control: { loop_var: _restart, label: "{{ _restart.role }} {{ _restart.host }}" }
      vars: { _loaded_overlap: "" }

    - name: Show the next steps
      ansible.builtin.debug:
        msg: "{{ [_publication.report.warnings | default([]), _next_steps, _failover_advice, _renewals.reminders] | flatten }}"
      vars:
        # Empty if an earlier run, or billet itself, has published the retirement. An older binary
        # reports nothing either, and keeps no copy of a file store.
        _kept: "{{ _publication.report.dropped_previous | default({}) }}"
        _keeps: >-
          {{ 'keeps its old document as ' ~ _kept['copy'] if 'copy' in _kept else
             'keeps its old document as version ' ~ _kept.version if 'version' in _kept else
             'may keep its old document' }}
        _next_steps:
          - "The previous authority was retired, and only {{ _plan.new }} remains."
          - "If Terraform still pins the previous authority, move the pin to {{ _plan.new }}.
            Then update the trust bundle:"
          - "    terraform apply"
          - "The store {{ _keeps }}, which holds both the old and the current key."
          - "Copies of the old key also remain in ca.superseded-*, /var/lib/billet/upgrades and billet's backups."
          - "Delete the copied files once every node has reconnected and you need no undo:
            {{ _guides }}ca-repair.md#delete-old-keys"
      when: inventory_hostname == _plan.active and _plan.restarts | length > 0
