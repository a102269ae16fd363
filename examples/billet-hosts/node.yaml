node:
  name: NODE
  server_addr: ADDRESS:7717
  bootstrap_addr: ADDRESS:7718
  provider: docker
  state_dir: /var/lib/billet/node
  lock_dir: /run/billet/locks
  max_vcpu: 1
  max_memory: 1GiB
  tls:
    cert: /etc/billet/tls/node.crt
    key: /etc/billet/tls/node.key
    ca: /etc/billet/tls/ca.crt
