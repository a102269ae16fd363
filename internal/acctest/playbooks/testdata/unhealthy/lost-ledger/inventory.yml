# billet's list is empty. The unrenewed node n2 has a locked vault, and only the billet_config that every host inherits.
runners:
  hosts:
    n2:
      ansible_connection: local
      ansible_become: false
