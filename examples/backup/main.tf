# A backup of the whole authority: all files, whenever the authority changes. The private keys go from the
# store through Terraform's memory to a program that encrypts, and are in no state and no plan.
#
#   terraform apply -var deployment=... -var published=/mnt/shared/billet/node-wire-authority.json
#
# The backup has the format of a file store. To restore it on a host, as root:
#
#   (umask 077; gpg --batch --decrypt node-wire-authority.gpg >/root/authority.json)
#   terraform-provider-billet adopt --deployment ... --state-dir /var/lib/billet/server \
#     --store file=/root/authority.json
#   rm /root/authority.json
terraform {
  required_version = ">= 1.10"

  required_providers {
    billet = { source = "billetdev/billet" }
  }
}

variable "deployment" {
  description = "Id of the billet deployment."
  type        = string
}

variable "published" {
  description = "File in which the authority is published."
  type        = string
}

# --batch asks no question, and --trust-model always takes the recipient's key as it was imported.
# Without gpg: openssl enc -aes-256-cbc -pbkdf2 -pass file:backup.pass >node-wire-authority.enc
variable "encrypt" {
  description = "Command that encrypts its standard input and keeps the result."
  type        = string
  default     = "gpg --batch --yes --trust-model always --recipient ops@example.com --output node-wire-authority.gpg --encrypt"
}

data "billet_wire_authority" "published" {
  deployment = var.deployment
  source     = "published"
  store      = { file = { path = var.published } }
}

ephemeral "billet_wire_authority" "published" {
  deployment = var.deployment
  source     = "published"
  store      = { file = { path = var.published } }
}

resource "terraform_data" "backup" {
  # Another certificate, also one of the same key or of the authority that is being retired, is another
  # backup.
  triggers_replace = data.billet_wire_authority.published.trust_bundle_pem

  provisioner "local-exec" {
    command = "umask 077; printf '%s' \"$DOCUMENT\" | ${var.encrypt}"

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
