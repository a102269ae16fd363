---
# Changes nothing. A host that fails stays in the play, so that the report covers every other host.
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

- name: Ask the controllers
  hosts: "{{ _authority_controller_groups }}"
  strategy: linear
  gather_facts: false
  become: true
  vars_files: [vars/settings.yml, vars/nodes.yml]
  environment: "{{ _authority_environment }}"
  tasks:
    - name: Check the variables
      billetdev.authority.check_variables:
        playbook: status
      register: _authority_variables

    - name: Run the status command
      billetdev.authority.status_info:
        target: "{{ _authority_target }}"
        unit: "{{ _authority_unit }}"
      register: _authority_status
      ignore_errors: true
      ignore_unreachable: true

    - name: Find the nodes
      ansible.builtin.import_tasks: tasks/find_nodes.yml
      vars: { _authority_server_runs: "{{ _authority_status.may_list_nodes | default(false) }}" }

- name: Ask the nodes
  # The default serves --list-hosts and --syntax-check, which run no task.
  hosts: "{{ _authority_candidate_patterns | default(_authority_node_groups + _authority_controller_groups) }}"
  gather_facts: false
  # billet runs under the login account on a Mac.
  become: "{{ 'macos' not in group_names }}"
  vars_files: [vars/settings.yml, vars/nodes.yml, vars/status.yml]
  tasks:
    - name: Find the node's signer
      billetdev.authority.signer_info:
        deployment: "{{ hostvars[_authority_asked]._authority_deployment }}"
        config: "{{ _authority_billet_config_file }}"
        binary: "{{ _authority_billet_binary }}"
        node_groups: "{{ _authority_node_groups }}"
        abandoned: "{{ _authority_abandoned }}"
      register: _authority_node
      ignore_errors: true
      ignore_unreachable: true

- name: Report
  hosts: "{{ _authority_controller_groups }}"
  strategy: linear
  gather_facts: false
  run_once: true # noqa: run-once[play]
  vars_files: [vars/settings.yml, vars/nodes.yml, vars/status.yml]
  tasks:
    - name: Collect the answers
      billetdev.authority.report_status:
        controllers: "{{ _authority_controllers }}"
        hosts: "{{ _authority_candidate_hosts }}"
        doubtful: "{{ _authority_candidates.doubtful }}"
        unloadable: "{{ _authority_candidates.unloadable }}"
        abandoned: "{{ _authority_abandoned }}"
      register: _authority_answers

    - name: Show the deployment
      ansible.builtin.debug:
        msg: "{{ _authority_answers.report }}"

    - name: Check that every host is known
      ansible.builtin.assert:
        that: _authority_answers.unknown | length == 0
        fail_msg: "The report above is incomplete. Unknown: {{ _authority_answers.unknown | join(', ') }}."
        quiet: true
