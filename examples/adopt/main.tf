# Imports the Secret that antrea-controller created, if it holds the expected key. Compute the
# fingerprint with the command in docs/guides/take-over.md; do not copy it from this plan.
#
#   terraform init
#   terraform apply -var 'kubeconfig=~/.kube/config' -var primary_key=SHA256:...
#
# Nothing is written to the cluster, so `get` on the Secret is enough. The plan fails if the
# Secret is missing or holds a different key. Make the fingerprint the default of primary_key, and
# commit this file, so that the pin survives a lost state.

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source  = "billetdev/billet"
      version = ">= 0.1.0"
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

output "primary_key" {
  description = "Fingerprint of the key that agents use."
  value       = billet_memberlist_secret.antrea.primary_key_fingerprint
}

output "origin" {
  description = "How the resource got its keys. Destroy never deletes an imported Secret."
  value       = billet_memberlist_secret.antrea.origin
}
