terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

provider "billet" {
  kubernetes = { config_path = "~/.kube/config" }
}

resource "billet_memberlist_secret" "antrea" {
  primary_key_fingerprint = "FINGERPRINT"
}

output "primary_key" {
  value = billet_memberlist_secret.antrea.primary_key_fingerprint
}
