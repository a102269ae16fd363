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

  rotate_when_changed    = { generation = 1 }
  keep_previous_key      = true # allows an undo
  require_healthy_agents = true # refuses to rotate while an agent is silent
}

output "primary_key" {
  value = billet_memberlist_secret.antrea.primary_key_fingerprint
}
