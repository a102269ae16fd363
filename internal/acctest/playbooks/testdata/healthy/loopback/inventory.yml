# No connection leaves the host, so there is no TLS and no certificate.
all:
  hosts:
    n1:
      billet_config:
        node: {server_addr: "127.0.0.1:PORT"}
