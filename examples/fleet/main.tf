# Manages the memberlist Secrets of many clusters with one provider block.
#
#   cp clusters.tfvars.example clusters.tfvars
#   terraform apply -var kubeconfig="$HOME/.kube/fleet" -var-file=clusters.tfvars
#
# Adding a cluster creates or adopts its Secret. Removing a cluster leaves its Secret in place.

terraform {
  required_providers {
    billet = {
      source = "billetdev/billet"
    }
  }
}

variable "kubeconfig" {
  description = "Path to the kubeconfig that defines the clusters' contexts."
  type        = string
}

variable "clusters" {
  description = "The clusters by name, each reached by a context or by an address."
  type = map(object({
    # Either a kubeconfig context...
    context = optional(string)

    # ...or the API server's URL, its CA certificate (PEM) and a credential plugin command. The
    # plugin runs on every Terraform run, so no credential is stored in state.
    host  = optional(string)
    ca    = optional(string)
    login = optional(list(string))

    # UID of the kube-system namespace, which identifies the cluster:
    #   kubectl get namespace kube-system -o jsonpath={.metadata.uid}
    # The UID prevents writes through a context that points at the wrong cluster, and
    # distinguishes clusters that share an access proxy's address.
    uid = optional(string)

    # Namespace that Antrea runs in.
    namespace = optional(string, "kube-system")
  }))

  # With neither, KUBECONFIG could select an unintended cluster.
  validation {
    condition     = alltrue([for c in var.clusters : (c.context == null) != (c.host == null)])
    error_message = "Each cluster takes either a context or a host."
  }
}

# No default cluster: the provider does not fall back to ~/.kube/config or the pod's account.
provider "billet" {}

resource "billet_memberlist_secret" "fleet" {
  for_each = var.clusters

  namespace = each.value.namespace

  # These settings replace the provider's connection; the two are not merged.
  kubernetes = {
    config_path    = each.value.context == null ? null : var.kubeconfig
    config_context = each.value.context

    host                   = each.value.host
    cluster_ca_certificate = each.value.ca
    exec = each.value.login == null ? null : {
      api_version = "client.authentication.k8s.io/v1"
      command     = each.value.login[0]
      args        = slice(each.value.login, 1, length(each.value.login))
    }

    allowed_cluster_uids = each.value.uid == null ? null : [each.value.uid]
  }
}

# A shared key means that a Secret was copied, and lets one cluster's agents join the other
# cluster's gossip.
check "no_key_is_shared" {
  assert {
    condition     = length(distinct(values(billet_memberlist_secret.fleet)[*].primary_key_fingerprint)) == length(var.clusters)
    error_message = "Two clusters have the same primary key."
  }
}

output "fingerprints" {
  description = "Fingerprint of each cluster's primary key."
  value       = { for name, secret in billet_memberlist_secret.fleet : name => secret.primary_key_fingerprint }
}
