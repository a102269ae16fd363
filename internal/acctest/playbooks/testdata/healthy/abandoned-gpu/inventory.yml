# A node outside billet's groups has not renewed, and is given up.
all:
  vars:
    authority_abandoned_nodes: [n2]
gpu:
  hosts:
    n2:
      ansible_connection: local
      ansible_become: false
      billet_config:
        node:
          tls: {cert: "LAZY_CERT", ca: "LAZY_BUNDLE"}
