terraform {
  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}
