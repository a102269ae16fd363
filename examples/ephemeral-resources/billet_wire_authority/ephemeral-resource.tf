# Encrypts a backup whenever the certificates change. ops.asc is the recipient's public key.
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
    command = <<-SHELL
      [ ! -e authority.gpg ] || cp -p authority.gpg "$(mktemp "authority.gpg.$(date -u +%Y%m%dT%H%M%SZ).XXXXXX")" || exit
      printf '%s' "$DOCUMENT" | gpg --batch --yes --encrypt --recipient-file ops.asc --output authority.gpg
    SHELL
    environment = {
      # The format that the adopt command reads.
      DOCUMENT = jsonencode({
        deployment   = ephemeral.billet_wire_authority.published.deployment
        fingerprint  = ephemeral.billet_wire_authority.published.fingerprint
        published_at = timestamp()
        files        = { for name, text in ephemeral.billet_wire_authority.published.files : name => base64encode(text) }
      })
    }
  }
}
