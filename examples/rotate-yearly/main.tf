# Rotates the gossip key on the first apply after each year. Nothing happens between applies, so
# schedule them, and alert on the first failure. An agent that misses the new key cannot communicate
# with the other agents, so apply checks the agents before and after the rotation. That check needs
# the ClusterRole in docs/guides/permissions.md. After a failed or interrupted wait for the agents,
# a retry succeeds without checking them, so check the agents by hand.
#
# To rotate now:
#
#   terraform apply -replace=time_rotating.yearly

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source  = "billetdev/billet"
      version = ">= 0.1.0"
    }
    time = {
      source  = "hashicorp/time"
      version = "~> 0.13"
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

provider "billet" {
  kubernetes = {
    config_path    = var.kubeconfig
    config_context = var.context
  }
}

# The year starts at the first apply. Do not set rfc3339: after a year, every apply would
# recreate this resource with the same id, and the key would never rotate.
resource "time_rotating" "yearly" {
  rotation_years = 1
}

resource "billet_memberlist_secret" "antrea" {
  namespace = var.namespace

  # The id is the year's start time. The first value rotates nothing, so it is safe to add to a
  # running cluster. Do not set primary_key_fingerprint: a pin blocks rotation.
  rotate_when_changed = {
    year = time_rotating.yearly.id
  }

  # If an agent is silent, apply fails and the rotation stays pending. If an agent does not report
  # after the write, apply fails once and prints the undo, which needs the previous key.
  require_healthy_agents = true
  keep_previous_key      = true
}

output "primary_key" {
  description = "Fingerprint of this year's key."
  value       = billet_memberlist_secret.antrea.primary_key_fingerprint
}

output "next_rotation" {
  description = "The first apply after this time rotates."
  value       = time_rotating.yearly.rotation_rfc3339
}
