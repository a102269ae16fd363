# Use the inventory that you have for billet's own playbook. This one shows only its groups.
control_plane:
  hosts:
    controller-a.example.com:
    controller-b.example.com:
# The nodes. Only the retire playbook connects to them.
linux:
  hosts:
    node-1.example.com:
macos:
  hosts: {}
