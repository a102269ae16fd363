# Encrypts a copy whenever the fingerprints change. ops.asc is the recipient's public key.
# The copy must leave the machine that applies. Otherwise every other clone plans "No changes"
# while its own file holds the old key.
ephemeral "billet_memberlist_keys" "antrea" {
  namespace = "kube-system"
  # The reference makes this read wait for the data source. An earlier read would return the old key.
  name = basename(data.billet_memberlist_secret.antrea.id)
}

# A configuration that also manages the Secret adds depends_on here, for that resource, and keeps
# the trigger below. Otherwise the apply that rotates does not back up the new key.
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
