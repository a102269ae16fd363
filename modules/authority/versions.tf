terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}
