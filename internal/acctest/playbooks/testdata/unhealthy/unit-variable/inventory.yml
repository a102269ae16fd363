# The node is stopped and has not renewed. Its unit's --config is a variable, and a loopback billet.yaml is left behind.
all:
  hosts:
    n1:
      billet_config:
        node:
          tls: {cert: "LAZY_CERT", ca: "LAZY_BUNDLE"}
