# Writes an encrypted backup whenever the published authority changes. The private keys never
# enter the state or a plan. ops.asc must hold the recipient's public key.
# The backup must leave the machine that applies, so let the variable "encrypt" upload the file.
# Otherwise every other clone plans "No changes" while its own file holds the old authority.
# To write a backup although nothing has changed, apply with -replace=terraform_data.backup.
terraform {
  required_version = ">= 1.10"

  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

variable "deployment" {
  description = "billet deployment ID."
  type        = string
}

variable "published" {
  description = "Path of the file store. Not needed for an AWS store."
  type        = string
  default     = null
}

locals {
  # For an AWS store, change this value, for example to:
  #   { secrets_manager = { secret_id = "billet/${var.deployment}/node-wire-authority", region = "eu-west-1" } }
  store = { file = { path = var.published } }
}

# Do not name the recipient by address: gpg may encrypt to a key that it finds on the network.
# To upload each backup, append this to the default, with your bucket and deployment ID, and
# apply once with -replace=terraform_data.backup:
#   && aws s3api put-object --bucket BUCKET --key ID/$(date -u +%Y%m%dT%H%M%SZ).gpg --body node-wire-authority.gpg
# Do not pipe gpg into the upload: if gpg failed, the apply would upload an empty file and succeed.
# Do not use "aws s3 cp", which in AWS CLI 2.36.47 exits with 0 after a lost connection.
variable "encrypt" {
  description = "Command that encrypts its standard input and saves the result as node-wire-authority.gpg."
  type        = string
  default     = "gpg --batch --yes --recipient-file ops.asc --output node-wire-authority.gpg --encrypt"
}

# A configuration that also manages the authority adds depends_on here, for that resource or module,
# and keeps the trigger below. Otherwise the apply that publishes a rotation does not back it up.
data "billet_wire_authority" "published" {
  deployment = var.deployment
  source     = "published"
  store      = local.store
}

ephemeral "billet_wire_authority" "published" {
  # The reference makes this read wait for the data source. An earlier read would return the old keys.
  deployment = data.billet_wire_authority.published.fingerprint == "" ? "" : var.deployment
  source     = "published"
  store      = local.store
}

resource "terraform_data" "backup" {
  # Unlike the fingerprint, the bundle also changes when a certificate is reissued or the
  # previous authority is retired.
  triggers_replace = data.billet_wire_authority.published.trust_bundle_pem

  provisioner "local-exec" {
    # Undoing a rotation may need the previous backup. The shell cannot run the carriage returns
    # of a checkout with CRLF line endings.
    command = replace(<<-SHELL
      umask 077
      file=node-wire-authority.gpg
      [ ! -e $file ] || cp -p $file "$(mktemp "$file.$(date -u +%Y%m%dT%H%M%SZ).XXXXXX")" || exit
      printf '%s' "$DOCUMENT" | ${var.encrypt}
    SHELL
    , "\r", "")

    environment = {
      DOCUMENT = jsonencode({
        deployment   = var.deployment
        fingerprint  = ephemeral.billet_wire_authority.published.fingerprint
        published_at = timestamp()
        files = {
          for name, text in ephemeral.billet_wire_authority.published.files :
          name => base64encode(text)
        }
      })
    }
  }
}
