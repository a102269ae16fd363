# billet's list lacks the node n2, which needs no certificate. An unrelated host has a locked vault.
linux:
  hosts:
    n2:
      ansible_connection: local
      ansible_become: false
      billet_config:
        node: {server_addr: "127.0.0.1:7717"}
databases:
  hosts:
    db1:
