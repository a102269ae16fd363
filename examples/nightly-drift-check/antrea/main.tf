# Compares the gossip key with an expected fingerprint, without writing. A failed check is only
# a warning, so run this configuration with ../check.sh.
terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

variable "cluster" {
  description = "The cluster's name, for the alarm. It does not select the cluster."
  type        = string
  default     = null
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

locals {
  cluster = coalesce(var.cluster, "the cluster that ${coalesce(var.kubeconfig, "the environment")} selects")
  drift   = "DRIFT gossip keys in ${local.cluster}, namespace ${var.namespace}"
  restore = "https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/backup.md#restore-the-gossip-key"
}

check "gossip_key" {
  data "billet_memberlist_secret" "antrea" {
    namespace = var.namespace
  }

  assert {
    condition     = data.billet_memberlist_secret.antrea.valid
    error_message = <<-TEXT
      ${local.drift}: ${coalesce(data.billet_memberlist_secret.antrea.problem, "valid")}
      Do not restart Antrea: running agents keep their key, but a restarted controller may generate a new key.
      Restore the key ${var.primary_key} from your backup:
        ${local.restore}
    TEXT
  }

  # The first assertion reports an invalid Secret, which has no primary key.
  assert {
    condition = data.billet_memberlist_secret.antrea.valid ? provider::billet::same_fingerprint(
      var.primary_key, data.billet_memberlist_secret.antrea.primary_key_fingerprint
    ) : true
    error_message = <<-TEXT
      ${local.drift}: the primary key is not ${var.primary_key}
      The live primary key is ${coalesce(data.billet_memberlist_secret.antrea.primary_key_fingerprint, "missing")}.
      Find out who changed the Secret. If the rotation was planned, set primary_key to the live fingerprint.
      Otherwise rotate to a key of your own, or restore the expected key from your backup:
        ${local.restore}
    TEXT
  }
}
