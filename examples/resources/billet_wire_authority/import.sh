# From a file.
terraform import billet_wire_authority.this \
deployment=0123456789abcdef0123456789abcdef,\
file=/mnt/shared/billet/node-wire-authority.json

# From a secret, by its name or its full ARN.
terraform import billet_wire_authority.this \
deployment=0123456789abcdef0123456789abcdef,\
secrets_manager=billet/0123456789abcdef0123456789abcdef/node-wire-authority

# From a parameter prefix. state_dir and region are optional.
terraform import billet_wire_authority.this \
deployment=0123456789abcdef0123456789abcdef,state_dir=/var/lib/billet/server,\
ssm_parameter=/billet/prod,region=eu-west-1
