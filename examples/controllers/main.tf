terraform {
  required_providers {
    billet = { source = "billetdev/billet", version = ">= 0.1.0" }
  }
}

provider "billet" {
  aws = {
    region              = "eu-west-1"
    allowed_account_ids = ["123456789012"]
    default_tags        = { service = "billet" }
  }
}

module "billet_authority" {
  source     = "../../modules/authority"
  deployment = "ID"
  region     = "eu-west-1"
}

output "ansible_vars" {
  value = module.billet_authority.ansible_vars
}
