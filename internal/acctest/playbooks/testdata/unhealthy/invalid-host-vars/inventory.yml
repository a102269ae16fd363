# n2 is the unrenewed node lazy, and the only file with its billet_config is not valid YAML.
runners:
  hosts:
    n2:
      ansible_connection: local
