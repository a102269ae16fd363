# Manages the memberlist Secrets of many clusters with one provider block.
#
#   cp clusters.tfvars.example clusters.tfvars  # then list your own clusters there
#   terraform init
#   terraform apply -var-file=clusters.tfvars
#
# Then pin each cluster: copy its fingerprint from the output to its primary_key, and apply again.
# workflow.yaml checks all clusters every night.
#
# Adding a cluster creates or adopts its Secret. Removing a cluster leaves its Secret in place.

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source  = "billetdev/billet"
      version = ">= 0.1.0"
    }
  }
}

# This path enters the state, so its text must be the same on every machine. The provider expands
# "~" itself. With "$HOME/.kube/fleet", a plan on another machine reports a change for every cluster.
variable "kubeconfig" {
  description = "Path to the kubeconfig that defines the clusters' contexts."
  type        = string
  default     = "~/.kube/fleet"
}

# Terraform silently drops a misspelt attribute, so check that a new pin or UID refuses a wrong value.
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

    # The pin: fingerprint of the only primary key that a plan accepts. Without a pin, the next
    # apply accepts a key that someone else changed.
    primary_key = optional(string)

    # The consent to replace a lost key that has no backup. Copy the value from the refusal, remove
    # the pin and apply. Then remove the consent, pin the new key and apply again.
    allow_replacing_key = optional(string)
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

  namespace               = each.value.namespace
  primary_key_fingerprint = each.value.primary_key
  allow_replacing_key     = each.value.allow_replacing_key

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

locals {
  clusters_by_key = {
    for name, secret in billet_memberlist_secret.fleet : secret.primary_key_fingerprint => name...
  }
}

# A shared key means that a Secret was copied, and lets one cluster's agents join the other
# cluster's gossip.
check "no_key_is_shared" {
  assert {
    condition = length(local.clusters_by_key) == length(var.clusters)
    error_message = join("\n", [
      for key, names in local.clusters_by_key :
      "Clusters ${join(", ", names)} have the same primary key, ${key}. Rotate the key in all but one of them."
      if length(names) > 1
    ])
  }
}

output "fingerprints" {
  description = "Fingerprint of each cluster's primary key."
  value       = { for name, secret in billet_memberlist_secret.fleet : name => secret.primary_key_fingerprint }
}
