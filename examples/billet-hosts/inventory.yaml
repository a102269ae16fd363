control_plane:
  hosts:
    HOST:
  vars:
    billet_version: vX.Y.Z
    # This controller runs no jobs.
    billet_enable_node: false
    billet_firecracker_enabled: false
    billet_ceph_enabled: false
    billet_config:
      server:
        listen: ADDRESS:7717 # 0.0.0.0 if there is a standby
        bootstrap_listen: ADDRESS:7718 # the port on which nodes enroll
        state_dir: /var/lib/billet/server
        max_vcpu: 8
        max_memory: 8GiB
      github:
        org: acme
        app_id: 1
        installation_id: 1
        private_key_path: /etc/billet/app-private-key.pem # the role installs the key only here
      tiers:
        - label: small
          provider: docker
          vcpu: 1
          memory: 1GiB
          image: ghcr.io/actions/actions-runner:latest
          command: ["./run.sh"]
          trust: trusted
          runner_group: billet
          workflows: [acme/app/.github/workflows/ci.yml@refs/heads/main]
