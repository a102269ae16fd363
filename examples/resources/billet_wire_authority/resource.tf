locals {
  deployment = "ID" # from: openssl rand -hex 16
}

resource "billet_wire_authority" "this" {
  deployment = local.deployment
  store = {
    secrets_manager = {
      secret_id = "billet/${local.deployment}/node-wire-authority"
      region    = "eu-west-1"
    }
  }
}

output "fingerprint" {
  value = billet_wire_authority.this.fingerprint
}
