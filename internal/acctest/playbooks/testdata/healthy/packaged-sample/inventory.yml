# The node is stopped and renewed. The package's disabled unit and sample file are unused.
all:
  hosts:
    n1: {}
