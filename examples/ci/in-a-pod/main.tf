# Manages the gossip key of the cluster that Terraform runs in, using the pod's ServiceAccount.
# The token is read for each request, so an apply survives its renewal.
#
#   kubectl apply -f access.yaml
#
# Then run Terraform in a kube-system pod with serviceAccountName: billet-terraform.

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source  = "billetdev/billet"
      version = ">= 0.1.0"
    }
  }
}

provider "billet" {
  kubernetes = { in_cluster = true }
}

resource "billet_memberlist_secret" "antrea" {
  namespace = "kube-system"
}
