provider "aws" {
  region              = "eu-west-1"
  allowed_account_ids = ["123456789012"]
}

module "billet_access" {
  source     = "../../modules/controller-access"
  authority  = module.billet_authority
  role_names = ["ROLE"]
}
