terraform import billet_wire_authority.this \
deployment=0123456789abcdef0123456789abcdef,\
secrets_manager=billet/0123456789abcdef0123456789abcdef/node-wire-authority,region=eu-west-1

terraform import billet_wire_authority.this \
deployment=0123456789abcdef0123456789abcdef,state_dir=/var/lib/billet/server,\
ssm_parameter=/billet/prod,region=eu-west-1

terraform import billet_wire_authority.this \
deployment=0123456789abcdef0123456789abcdef,\
file=/mnt/shared/billet/node-wire-authority.json
