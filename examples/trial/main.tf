# Both paths get the private key, so apply this file only in a temporary directory, made with `mkdir -m 700`.
terraform {
  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

resource "billet_wire_authority" "trial" {
  deployment = "00000000000000000000000000000000" # a throwaway ID
  state_dir  = abspath("controller")
  store      = { file = { path = abspath("store.json") } }
}
