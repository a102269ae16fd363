server:
  state_dir: STATE_DIR
