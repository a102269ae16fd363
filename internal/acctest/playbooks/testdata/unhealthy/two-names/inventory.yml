# The standby's name leads to the active controller.
all:
  vars:
    authority_active_controller: a
control_plane:
  hosts:
    b:
      ansible_connection: local
      ansible_become: false
      billet_config: "{{ hostvars.a.billet_config }}"
      billet_service_user: "{{ hostvars.a.billet_service_user }}"
      billet_service_group: "{{ hostvars.a.billet_service_group }}"
      authority_billet_binary: "{{ hostvars.a.authority_billet_binary }}"
      authority_billet_config: "{{ hostvars.a.authority_billet_config }}"
      authority_environment: "{{ hostvars.a.authority_environment }}"
