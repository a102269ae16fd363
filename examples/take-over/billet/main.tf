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
      # Keep the description: without it, an existing secret does not get default_tags.
      description = "billet's certificate authority"
    }
  }

  mint_if_absent = false
}

output "fingerprint" {
  value = billet_wire_authority.this.fingerprint
}
