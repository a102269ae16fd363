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

output "ansible_vars" {
  description = "Variables for the playbooks of billetdev.authority. All are public."
  value = {
    authority_deployment  = var.deployment
    authority_store       = "secrets_manager=${local.secret_id}"
    authority_region      = local.region
    authority_fingerprint = billet_wire_authority.this.fingerprint
  }
}
