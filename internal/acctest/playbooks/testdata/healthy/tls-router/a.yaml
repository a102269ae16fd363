server:
  listen: 127.0.0.1:PORT
  state_dir: STATE_DIR
  tls_router: {node_addr: "nodes.example.com:443"}
