billet_config: "{{ role_config }}"
