node:
  server_addr: 127.0.0.1:PORT
  tls:
    ca: BUNDLE
    cert: CERT
server:
  listen: 0.0.0.0:PORT
  max_vcpu: 8
  state_dir: STATE_DIR
