# Creates billet's certificate authority in Secrets Manager before any controller exists.
# Apply from CI or a workstation, then run playbook.yaml.
terraform {
  required_version = ">= 1.8"

  # In CI, add a remote backend: drift detection needs the state, which holds no secrets.
  required_providers {
    billet = { source = "billetdev/billet" }
  }
}

variable "deployment" {
  description = "Deployment ID: 32 hexadecimal characters."
  type        = string
}

locals {
  region    = "eu-west-1"
  secret_id = "billet/${var.deployment}/node-wire-authority"
}

provider "billet" {
  aws = {
    region              = local.region
    allowed_account_ids = ["123456789012"]
    default_tags        = { service = "billet" }
  }
}

resource "billet_wire_authority" "this" {
  deployment = var.deployment
  store      = { secrets_manager = { secret_id = local.secret_id } }
}

output "ansible_vars" {
  description = "Variables for playbook.yaml. All are public."
  value = {
    authority_deployment  = var.deployment
    authority_store       = "secrets_manager=${local.secret_id}"
    authority_region      = local.region
    authority_fingerprint = billet_wire_authority.this.fingerprint
  }
}
