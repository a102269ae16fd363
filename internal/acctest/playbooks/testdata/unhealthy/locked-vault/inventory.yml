# An unrenewed node has a vault that holds only a become password. The vault password, "runners", is not passed.
runners:
  hosts:
    n2:
      ansible_connection: local
      ansible_become: false
      billet_config:
        node:
          tls: {cert: "LAZY_CERT", ca: "LAZY_BUNDLE"}
