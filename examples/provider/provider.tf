terraform {
  required_providers {
    billet = { source = "billetdev/billet" }
  }
}

provider "billet" {
  kubernetes = { config_path = "~/.kube/config" }
}

# Creates the gossip key, or adopts the existing key.
resource "billet_memberlist_secret" "antrea" {}
