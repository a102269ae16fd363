# Creates billet's certificate authority in Secrets Manager before any controller exists.
terraform {
  required_version = ">= 1.8"

  # In CI, add a remote backend: drift detection needs the state, which holds no secrets.
  required_providers {
    aws    = { source = "hashicorp/aws", version = "~> 6.0" } # for access.tf
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

# To choose the ID, delete this block and run the command that writes deployment-id.tf:
# https://github.com/billetdev/terraform-provider-billet/blob/main/README.md#billet
variable "deployment" {
  description = "Deployment ID: 32 hexadecimal characters."
  type        = string
}

resource "billet_wire_authority" "this" {
  deployment = var.deployment
  store = {
    secrets_manager = {
      secret_id = "billet/${var.deployment}/node-wire-authority"
      region    = "eu-west-1"
    }
  }
}

output "fingerprint" {
  value = billet_wire_authority.this.fingerprint
}
