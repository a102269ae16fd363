# Creates billet's certificate authority in Secrets Manager before any controller exists.
terraform {
  required_version = ">= 1.8"

  # In CI, add a remote backend: drift detection needs the state, which holds no secrets.
  required_providers {
    aws    = { source = "hashicorp/aws", version = "~> 6.0" } # for access.tf
    billet = { source = "billetdev/billet" }
  }
}

variable "deployment" {
  description = "Deployment ID: 32 hexadecimal characters."
  type        = string
}

locals {
  account_id = "123456789012"
  region     = "eu-west-1"
  secret_id  = "billet/${var.deployment}/node-wire-authority"
}

provider "billet" {
  aws = {
    region              = local.region
    allowed_account_ids = [local.account_id]
    default_tags        = { service = "billet" }
  }
}

resource "billet_wire_authority" "this" {
  deployment = var.deployment
  store      = { secrets_manager = { secret_id = local.secret_id } }
}

output "fingerprint" {
  description = "The value for billet node --enroll --ca-fingerprint."
  value       = billet_wire_authority.this.fingerprint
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
    authority_deployment  = var.deployment
    authority_store       = "${local.store.kind}=${local.store.place}"
    authority_region      = local.store.region
    authority_kms_key_id  = local.store.kms_key_id
    authority_fingerprint = billet_wire_authority.this.fingerprint
  } : name => value if value != null }
}
