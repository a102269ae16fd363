# An admitted node is missing from the inventory, and a host that has nothing to do with billet is down.
databases:
  hosts:
    unrelated:
      ansible_ssh_executable: "false"
