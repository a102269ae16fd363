# Encrypts a copy whenever the fingerprints change. ops.asc is the recipient's public key.
ephemeral "billet_memberlist_keys" "antrea" {
  namespace = "kube-system"
}

data "billet_memberlist_secret" "antrea" {
  namespace = "kube-system"
}

resource "terraform_data" "escrow" {
  triggers_replace = data.billet_memberlist_secret.antrea.fingerprints

  provisioner "local-exec" {
    command     = <<-SHELL
      [ ! -e keys.gpg ] || cp -p keys.gpg "$(mktemp "keys.gpg.$(date -u +%Y%m%dT%H%M%SZ).XXXXXX")" || exit
      printf '%s' "$KEYS" | gpg --batch --yes --encrypt --recipient-file ops.asc --output keys.gpg
    SHELL
    environment = { KEYS = ephemeral.billet_memberlist_keys.antrea.text }
  }
}
