# Later billet serves TLS on loopback behind a router.
all:
  vars:
    authority_active_controller: a
