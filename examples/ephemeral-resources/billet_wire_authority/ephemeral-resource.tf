# Encrypts a copy whenever the certificates change.
ephemeral "billet_wire_authority" "published" {
  deployment = "0123456789abcdef0123456789abcdef"
  source     = "published"
  store      = { file = { path = "/mnt/shared/billet/node-wire-authority.json" } }
}

data "billet_wire_authority" "published" {
  deployment = "0123456789abcdef0123456789abcdef"
  source     = "published"
  store      = { file = { path = "/mnt/shared/billet/node-wire-authority.json" } }
}

resource "terraform_data" "backup" {
  triggers_replace = data.billet_wire_authority.published.trust_bundle_pem

  provisioner "local-exec" {
    command     = "printf '%s' \"$FILES\" | gpg --batch --yes --trust-model always --encrypt --recipient ops@example.com --output authority.gpg"
    environment = { FILES = jsonencode(ephemeral.billet_wire_authority.published.files) }
  }
}
