terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

provider "billet" {
  kubernetes = { config_path = "~/.kube/config" }
}

# Creates the gossip key, or adopts the existing key.
resource "billet_memberlist_secret" "antrea" {}
