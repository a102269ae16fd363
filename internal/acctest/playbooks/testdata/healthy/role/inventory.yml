# billet's role renders billet_config on each host. The controller is also in linux, and runs a node.
linux:
  hosts:
    a:
      server_config:
        server: {listen: "0.0.0.0:PORT", state_dir: "STATE_DIR", max_vcpu: 8}
      node_config:
        node: {server_addr: "127.0.0.1:PORT", tls: {cert: "CERT", ca: "BUNDLE"}}
      billet_config: "{{ server_config | combine(node_config) }}"
