# The files have tabs that billet accepts, and the inventory has no billet_config for the controller.
all:
  hosts:
    a:
      billet_config: {}
      authority_dir: "STATE_DIR"
