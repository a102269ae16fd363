---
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

- name: Adopt the published authority
  hosts: "{{ _authority_controller_groups }}"
  gather_facts: false
  become: true
  tags: [adopt]
  vars_files: [vars/settings.yml]
  environment: "{{ _authority_environment }}"
  vars:
    # Without realpath, Ansible would look for a relative path inside the collection.
    _authority_binary_source: >-
      {{ authority_binary_dir | default('', true) | expanduser | realpath }}/terraform-provider-billet_linux_{{ _authority_host.architecture }}
    _authority_mismatch_remedy: >-
      Check authority_store and authority_region, and that authority_fingerprint is not from another
      deployment. After a rotation or its undo, move the pin in Terraform (the module's fingerprint), run
      "terraform apply" and then "terraform output -json ansible_vars >authority.json", and run this playbook again.
      Without that output, edit authority.json instead.
    # No later run repeats the warning about a new previous authority. The tasks that show that warning
    # count as changed, because display_ok_hosts = false would hide them.
    _authority_may_need_repair: "{{ '#repair-the-authority' in _authority_adoption.advice | join }}"
  tasks:
    - name: Check the variables
      billetdev.authority.check_variables:
        playbook: adopt
      register: _authority_variables

    - name: Check the host
      ansible.builtin.import_tasks: tasks/check_host.yml

    - name: Change the host
      # If the checks did not run, the condition is an error and not a skip.
      when: _authority_adoption_checked | mandatory('The checks did not run. Run the whole playbook.')
      block:
        - name: Prepare the host
          ansible.builtin.import_tasks: tasks/prepare_host.yml

        - name: Adopt the authority
          billetdev.authority.host_command:
            command: adopt
            target: "{{ _authority_target }}"
            flags: { fingerprint: "{{ _authority_fingerprint }}" }
            mismatch_remedy: "{{ _authority_mismatch_remedy }}"
          register: _authority_adoption
          when: not ansible_check_mode

    - name: Show the command's advice
      ansible.builtin.debug:
        msg: "{{ _authority_adoption.advice }}"
      changed_when: _authority_may_need_repair | bool
      when: not ansible_check_mode and _authority_adoption.advice | length > 0

    - name: Predict the adoption
      ansible.builtin.import_tasks: tasks/predict_adoption.yml
      when: ansible_check_mode

    - name: Show the next step
      ansible.builtin.debug:
        msg:
          - >-
            {{ inventory_hostname }} has adopted the authority.{{ ' Before any of these steps, resolve the warning above
            about the previous authority.' if _authority_may_need_repair | bool else '' }}
            If billet's role manages this host, start billet once before the next converge, or the role refuses the
            host. A standby and billet v0.3.24 do not need that start.
          - >-
            If the role has not installed billet here yet:
            {{ _authority_guides }}ca-repair.md#retirement-holds-this-host
          - >-
            Otherwise start billet: {{ _authority_guides }}{{ 'controllers.md#with-a-ledger-volume'
            if billet_ledger_volume_id | default('', true) else 'controllers.md#4-start-billet' }}
      changed_when: _authority_may_need_repair | bool
      when: not ansible_check_mode and not _authority_host.found.identity
