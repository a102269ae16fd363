# Imports the Secret that antrea-controller created, if it holds the expected key. Compute the
# fingerprint with the command in docs/guides/import.md; do not copy it from this plan.
#
#   terraform init
#   terraform apply -var 'kubeconfig=~/.kube/config' -var primary_key=SHA256:...
#
# Nothing is written to the cluster, so `get` on the Secret is enough. The plan fails if the
# Secret is missing or holds a different key.

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source = "billetdev/billet"
    }
  }
}

variable "kubeconfig" {
  description = "Path to the kubeconfig."
  type        = string
}

variable "context" {
  description = "Kubeconfig context. Defaults to the current context."
  type        = string
  default     = null
}

variable "namespace" {
  description = "Namespace that Antrea runs in."
  type        = string
  default     = "kube-system"
}

variable "primary_key" {
  description = "Expected fingerprint of the primary key, including the SHA256: prefix."
  type        = string
  nullable    = false
}

provider "billet" {
  kubernetes = {
    config_path    = var.kubeconfig
    config_context = var.context
  }
}

# This block can stay after the import. Without it, the first plan would show a create.
import {
  to = billet_memberlist_secret.antrea
  id = "${var.namespace}/antrea-memberlist-keys"
}

resource "billet_memberlist_secret" "antrea" {
  namespace               = var.namespace
  primary_key_fingerprint = var.primary_key
}

# The pin covers only the primary key, which agents use. This check warns about additional keys.
check "one_key" {
  assert {
    # The live attributes are null after a refresh that could not read the Secret.
    condition = try(alltrue([
      for fingerprint in billet_memberlist_secret.antrea.live_key_fingerprints :
      provider::billet::same_fingerprint(var.primary_key, fingerprint)
    ]), false)
    error_message = <<-TEXT
      The Secret holds other keys beside ${var.primary_key}.
      Secret ${billet_memberlist_secret.antrea.id} in ${coalesce(var.context, "the current context")} of ${var.kubeconfig} lists ${try(join(", ", billet_memberlist_secret.antrea.live_key_fingerprints), "keys that could not be read")}.
      A rotation may be in progress. Find out who added the other keys before you remove them.
    TEXT
  }
}

output "origin" {
  description = "How the resource got its keys. Destroy never deletes an imported Secret."
  value       = billet_memberlist_secret.antrea.origin
}
