# "billet nodes pending" fails on the controller.
all:
  hosts:
    a:
      authority_billet_binary: "false"
