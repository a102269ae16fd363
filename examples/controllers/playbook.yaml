# The inventory supplies billet_config and the other variables of billet's role.
- name: Start billet controllers with the published authority
  hosts: controllers
  become: true
  serial: 1
  vars:
    authority_binary: /usr/local/bin/terraform-provider-billet
    authority_dir: >-
      {{ billet_config.server.identity_dir | default(billet_config.server.state_dir) }}
  tasks:
    - name: Check whether the host is new
      ansible.builtin.stat:
        path: "{{ authority_dir }}/deployment-id"
      register: deployment_id

    # Prepare-only mode disables billet's services, so existing controllers skip it.
    - name: Prepare the host without starting billet
      ansible.builtin.include_role:
        name: junioryono.billet.host
      vars:
        billet_server_prepare_only: true
      when: not deployment_id.stat.exists

    - name: Install the host commands
      ansible.builtin.copy:
        src: terraform-provider-billet
        dest: "{{ authority_binary }}"
        mode: "0755"
      tags: adopt

    - name: Adopt the authority
      ansible.builtin.command:
        argv:
          - "{{ authority_binary }}"
          - adopt
          - --deployment={{ authority_deployment }}
          - --state-dir={{ authority_dir }}
          - --store={{ authority_store }}
          - --region={{ authority_region }}
          - --fingerprint={{ authority_fingerprint }}
          - --json
      register: adopt
      changed_when: adopt.rc == 0 and (adopt.stdout | from_json).changed
      tags: adopt

    - name: Start billet
      ansible.builtin.include_role:
        name: junioryono.billet.host
      vars:
        billet_server_prepare_only: false
