# Choose the ID once, with "openssl rand -hex 16". It is public, so commit it as the default.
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
