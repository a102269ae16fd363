locals {
  account_id = "123456789012"
  region     = "eu-west-1"
}

provider "billet" {
  aws = {
    region              = local.region
    allowed_account_ids = [local.account_id]
    default_tags        = { service = "billet" }
  }
}

# Read from the resource, so that the playbooks and access.tf follow a change of its store.
locals {
  store = one([for kind, store in billet_wire_authority.this.store : {
    kind  = kind
    place = try(store.secret_id, store.prefix, pathexpand(store.path))
    region = kind == "file" ? null : coalesce(
      store.region, try(split(":", store.secret_id)[3], local.region) # an ARN names its region
    )
    # A secret keeps its key, but each publish to a parameter chooses a key.
    kms_key_id = kind == "ssm_parameter" ? store.kms_key_id : null
  } if store != null])
}

output "ansible_vars" {
  description = "Variables for the playbooks of billetdev.authority. All are public."
  # A null would override the inventory's value.
  value = { for name, value in {
    authority_deployment  = billet_wire_authority.this.deployment
    authority_store       = "${local.store.kind}=${local.store.place}"
    authority_region      = local.store.region
    authority_kms_key_id  = local.store.kms_key_id
    authority_fingerprint = billet_wire_authority.this.fingerprint
  } : name => value if value != null }
}
