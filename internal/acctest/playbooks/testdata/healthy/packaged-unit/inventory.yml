# The node is stopped and renewed. Its disabled unit uses the packaged file.
all:
  hosts:
    n1:
      authority_billet_config: /etc/billet/billet.yaml
