node:
  server_addr: 127.0.0.1:PORT
