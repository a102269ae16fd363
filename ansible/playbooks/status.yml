---
# Changes nothing. A host that fails stays in the play, so that the report covers every other host.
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

- name: Ask the controllers
  hosts: "{{ _controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  vars_files: [vars/settings.yml, vars/nodes.yml]
  environment: "{{ _environment }}"
  tasks:
    - name: Check the variables
      billetdev.authority.check_variables:
        playbook: status
      register: _variables

    - name: Run the status command
      billetdev.authority.status_info:
        target: "{{ _target }}"
        unit: "{{ _unit }}"
      register: _status
      ignore_errors: true
      ignore_unreachable: true

    - name: Find the nodes
      ansible.builtin.import_tasks: tasks/find_nodes.yml
      vars: { _server_runs: "{{ _status.may_list_nodes | default(false) }}" }

- name: Ask the nodes
  # The default serves --list-hosts and --syntax-check, which run no task.
  hosts: "{{ _candidate_patterns | default(_node_groups + _controller_groups) }}"
  gather_facts: false
  # billet runs under the login account on a Mac.
  become: "{{ 'macos' not in group_names }}"
  vars_files: [vars/settings.yml, vars/nodes.yml, vars/status.yml]
  tasks:
    - name: Find the node's signer
      billetdev.authority.signer_info:
        deployment: "{{ hostvars[_asked]._deployment }}"
        config: "{{ _billet_config_file }}"
        binary: "{{ _billet_binary }}"
        node_groups: "{{ _node_groups }}"
        abandoned: "{{ _abandoned }}"
      register: _node
      ignore_errors: true
      ignore_unreachable: true

- name: Report
  hosts: "{{ _controller_groups }}"
  strategy: linear
  gather_facts: false
  run_once: true # noqa: run-once[play]
  vars_files: [vars/settings.yml, vars/nodes.yml, vars/status.yml]
  tasks:
    - name: Collect the answers
      billetdev.authority.report_status:
        controllers: "{{ _controllers }}"
        hosts: "{{ _candidate_hosts }}"
        doubtful: "{{ _candidates.doubtful }}"
        unloadable: "{{ _candidates.unloadable }}"
        abandoned: "{{ _abandoned }}"
      register: _answers

    - name: Show the deployment
      ansible.builtin.debug:
        msg: "{{ _answers.report }}"

    - name: Check that every host is known
      ansible.builtin.assert:
        that: _answers.unknown | length == 0
        fail_msg: "The report above is incomplete. Unknown: {{ _answers.unknown | join(', ') }}."
        quiet: true
