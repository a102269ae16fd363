# The node runs with authority_billet_config. Its former billet.yaml names an old certificate.
all:
  hosts:
    n1:
      authority_billet_binary: "PROGRAM"
