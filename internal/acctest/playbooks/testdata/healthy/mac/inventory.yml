# A Mac has no unit, and only the inventory names its certificate.
macos:
  hosts:
    n2:
      ansible_connection: local
      billet_config:
        node:
          tls: {cert: "CERT", ca: "BUNDLE"}
