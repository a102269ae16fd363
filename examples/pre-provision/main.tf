# Creates the gossip key and then installs Antrea, so that agents never wait for a key. Destroy
# removes the Helm release and leaves the Secret.
#
#   terraform init
#   terraform apply -var 'kubeconfig=~/.kube/config'
#
# Warning: on a running cluster, raising antrea_version past 2.6 needs the three-step upgrade in
# docs/guides/antrea.md. A single apply partitions the agents for the whole rollout, even though the
# Secret exists, and an Egress IP can then be on two nodes. So does going back from 2.7.

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source  = "billetdev/billet"
      version = ">= 0.1.0"
    }
    helm = {
      source  = "hashicorp/helm"
      version = "~> 3.0"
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
  description = "Namespace for both Antrea and the Secret."
  type        = string
  default     = "kube-system"
}

variable "antrea_version" {
  description = "Version of Antrea's chart. Gossip encryption needs 2.7.0 or later. Raising it past 2.6 needs the three-step upgrade."
  type        = string
  default     = "2.7.0"
}

variable "hold_for" {
  description = "How long a create or an update watches the Secret and restores it if pruned. Needs list and watch."
  type        = string
  default     = "0s"
}

# Both providers must connect to the same cluster.
provider "billet" {
  kubernetes = {
    config_path    = var.kubeconfig
    config_context = var.context
  }
}

provider "helm" {
  kubernetes = {
    config_path    = var.kubeconfig
    config_context = var.context
  }
}

resource "billet_memberlist_secret" "antrea" {
  namespace = var.namespace

  # The Secret is not in Git, so tell GitOps tools not to prune it.
  annotations = {
    "argocd.argoproj.io/sync-options"   = "Prune=false" # Argo CD
    "kustomize.toolkit.fluxcd.io/prune" = "disabled"    # Flux
  }

  hold_for = var.hold_for
}

resource "helm_release" "antrea" {
  name       = "antrea"
  repository = "https://charts.antrea.io"
  chart      = "antrea"
  version    = var.antrea_version
  namespace  = var.namespace
  wait       = true

  # The release does not reference the Secret, so the order must be explicit. The release also
  # waits for hold_for to elapse.
  depends_on = [billet_memberlist_secret.antrea]
}

output "primary_key" {
  description = "Fingerprint of the key that every agent starts with."
  value       = billet_memberlist_secret.antrea.primary_key_fingerprint
}
