terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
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
