# The node is stopped. authority_billet_config is renewed, but the disabled unit uses the unrenewed packaged file.
all:
  hosts:
    n1: {}
