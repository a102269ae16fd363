# Compares the gossip key with an expected fingerprint, without writing. A failed check is only
# a warning, so run this configuration with ../check.sh.
terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = { source = "billetdev/billet" }
  }
}

variable "kubeconfig" {
  description = "Kubeconfig of the ServiceAccount. If null, the KUBE_* environment variables are used."
  type        = string
  default     = null
}

variable "namespace" {
  description = "Namespace that Antrea runs in."
  type        = string
  default     = "kube-system"
}

variable "primary_key" {
  description = "Expected fingerprint of the primary key."
  type        = string
}

provider "billet" {
  kubernetes = { config_path = var.kubeconfig }
}

check "gossip_key" {
  data "billet_memberlist_secret" "antrea" {
    namespace = var.namespace
  }

  assert {
    condition     = data.billet_memberlist_secret.antrea.valid
    error_message = "DRIFT gossip keys: ${coalesce(data.billet_memberlist_secret.antrea.problem, "valid")}"
  }

  assert {
    condition = data.billet_memberlist_secret.antrea.valid ? provider::billet::same_fingerprint(
      var.primary_key, data.billet_memberlist_secret.antrea.primary_key_fingerprint
    ) : false
    error_message = "DRIFT gossip keys: the primary key is not ${var.primary_key}"
  }
}
