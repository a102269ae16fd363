# The state directory must exist. Run billet's own playbook after this playbook.
- name: Adopt the published authority
  hosts: control_plane:controllers
  become: true
  serial: 1
  vars:
    authority_binary: /usr/local/bin/terraform-provider-billet
    authority_dir: >-
      {{ billet_config.server.identity_dir | default(billet_config.server.state_dir) }}
  tasks:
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
