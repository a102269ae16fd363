# A node outside billet's groups has not renewed.
gpu:
  hosts:
    n2:
      ansible_connection: local
      ansible_become: false
      billet_config:
        node:
          tls: {cert: "LAZY_CERT", ca: "LAZY_BUNDLE"}
