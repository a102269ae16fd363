# The certificate was replaced, and the key was not.
all:
  hosts:
    n1:
      billet_config:
        node:
          tls: {cert: "CERT", key: "OLD_KEY", ca: "BUNDLE"}
