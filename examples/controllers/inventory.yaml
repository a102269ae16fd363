control_plane:
  hosts:
    controller-a.example.com:
    controller-b.example.com:
# Only retire and status connect to the nodes.
linux:
  hosts:
    node-1.example.com:
macos:
  hosts: {}
