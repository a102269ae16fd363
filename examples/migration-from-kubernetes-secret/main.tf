# Replaces this resource, which stores the key in state:
#
#   resource "kubernetes_secret_v1" "memberlist" {
#     metadata {
#       name      = "antrea-memberlist-keys"
#       namespace = "kube-system"
#     }
#     data = { keys = "${random_bytes.key.base64}\n" }
#   }
#
# The plan moves the Secret unchanged and destroys random_bytes.key, which exists only in state.
# The new state holds the fingerprint instead of the key.

terraform {
  required_version = ">= 1.8"
  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

variable "kubeconfig" {
  type    = string
  default = "~/.kube/config"
}

variable "namespace" {
  description = "Namespace that Antrea runs in."
  type        = string
  default     = "kube-system"
}

provider "billet" {
  kubernetes = { config_path = var.kubeconfig }
}

resource "billet_memberlist_secret" "memberlist" {
  namespace = var.namespace
}

moved {
  from = kubernetes_secret_v1.memberlist
  to   = billet_memberlist_secret.memberlist
}

output "primary_key_fingerprint" {
  value = billet_memberlist_secret.memberlist.primary_key_fingerprint
}
