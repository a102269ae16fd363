# Rotates the gossip key and keeps the old key in the Secret, so that its fingerprint is enough
# to roll back.
#
#   echo 'generation = 1' >terraform.tfvars
#   terraform apply                         # rotates nothing
#   echo 'generation = 2' >terraform.tfvars
#   terraform apply                         # rotates
#   terraform apply -var promote=SHA256:... # undoes it
#   terraform apply                         # removes the consent
#
# Never set generation back: that rotates again, and discards the old key. If you add
# primary_key_fingerprint, move that pin to the promoted key in the apply that undoes the rotation.
#
# An agent that cannot reach the API server misses a rotation, and cannot communicate with the other
# agents. The undo returns those agents to the key that the stale agent still holds.
terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

variable "kubeconfig" {
  description = "Path to the kubeconfig."
  type        = string
  default     = "~/.kube/config"
}

variable "namespace" {
  description = "Namespace that Antrea runs in."
  type        = string
  default     = "kube-system"
}

variable "generation" {
  description = "Any change rotates the key. There is no default, so omitting it cannot cause a rotation."
  type        = number
}

variable "promote" {
  description = "Fingerprint of the key in the Secret to make primary."
  type        = string
  default     = null
}

provider "billet" {
  kubernetes = { config_path = var.kubeconfig }
}

resource "billet_memberlist_secret" "antrea" {
  namespace = var.namespace

  rotate_when_changed = { generation = var.generation }
  keep_previous_key   = true
  promote_key         = var.promote
}

output "primary_key" {
  description = "Fingerprint of the accepted key, for checksums and other stacks."
  value       = billet_memberlist_secret.antrea.primary_key_fingerprint
}

output "keys" {
  description = "Fingerprints for promote_key, primary first. Null after a failed refresh, so nothing should depend on it."
  value       = billet_memberlist_secret.antrea.live_key_fingerprints
}
