---
server:
  listen: ":PORT"	# every interface
  state_dir:	STATE_DIR
