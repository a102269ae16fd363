variable "deployment" {
  description = "billet's deployment ID. Every deployment needs its own ID, because deployments with one ID share one authority."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^[0-9a-f]{32}$", var.deployment))
    error_message = "The deployment ID must be 32 lowercase hexadecimal characters. If billet already runs, take the ID from /var/lib/billet/server/deployment-id on a controller. For a new deployment, run \"openssl rand -hex 16\"."
  }
}

variable "region" {
  description = "AWS region of the default store, the secret billet/DEPLOYMENT/node-wire-authority. Required unless store is set."
  type        = string
  default     = null

  validation {
    condition     = var.region == null || can(regex("^[a-z0-9]+(-[a-z0-9]+)*$", var.region))
    error_message = "The region must be a name such as eu-west-1."
  }
}

variable "fingerprint" {
  description = "The pin. Once it is set, a plan refuses an empty store and a different authority, even without a state. During a rotation's overlap, both authorities pass."
  type        = string
  default     = null

  # An empty string is refused, so that an unset CI variable cannot remove the pin.
  validation {
    condition     = var.fingerprint == null || can(regex("^SHA256:[A-Za-z0-9+/]{43}$", trimspace(var.fingerprint)))
    error_message = "The fingerprint must be \"SHA256:\" and 43 characters of base64 without padding, as in authority.json. The fingerprint covers the CA's public key and not its certificate, and the status command prints it. Leave the argument out only if the authority does not exist yet."
  }
}

variable "store" {
  description = "A store in place of the default secret, passed unchanged to billet_wire_authority. An AWS store must have its own region, or be a secret's ARN. Give ssm_parameter your own kms_key_id, or runner hosts may be able to read the private key: https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/permissions.md#parameter-store"
  type = object({
    secrets_manager = optional(object({
      secret_id   = string
      region      = optional(string)
      kms_key_id  = optional(string)
      description = optional(string)
      tags        = optional(map(string))
    }))
    ssm_parameter = optional(object({
      prefix     = string
      region     = optional(string)
      kms_key_id = optional(string)
      tags       = optional(map(string))
    }))
    file = optional(object({
      path = string
    }))
  })
  default = null

  validation {
    condition     = var.store == null ? true : length([for store in values(var.store) : store if store != null]) == 1
    error_message = "The store must have exactly one of secrets_manager, ssm_parameter and file."
  }
}

variable "mint_if_absent" {
  description = "Whether the first apply mints an authority if the store is empty. Defaults to true without fingerprint, and to false with fingerprint."
  type        = bool
  default     = null
}

variable "allow_replacing_local" {
  description = "Single-use consent to accept the published authority in place of this fingerprint, which the state has accepted. The consent does not override the pin."
  type        = string
  default     = null
}

variable "deletion_policy" {
  description = "What a destroy does. retain deletes nothing. delete_published deletes an authority that this module minted, even if the store holds the only copy. A policy counts only once it has been applied."
  type        = string
  default     = "retain"
  nullable    = false

  validation {
    condition     = contains(["retain", "delete_published"], var.deletion_policy)
    error_message = "The deletion policy must be \"retain\" or \"delete_published\"."
  }
}

variable "timeouts" {
  description = "Time limits, such as 10m. Each defaults to 5m."
  type = object({
    create = optional(string)
    read   = optional(string)
    update = optional(string)
    delete = optional(string)
  })
  default = null
}
