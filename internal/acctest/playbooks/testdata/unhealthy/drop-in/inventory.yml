# A node that has not renewed runs with its own --config. billet.yaml is the package's server template.
linux:
  hosts:
    n2:
      ansible_connection: local
      ansible_become: false
      authority_billet_binary: "LAZY_PROGRAM"
      authority_billet_config: "{{ inventory_dir }}/template.yaml"
