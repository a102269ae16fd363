# A nightly drift check in GitHub Actions that cannot read the authority's private keys. The job
# needs no stored AWS credentials: it exchanges its OIDC token for a role. See workflow.yaml.
#
# Add your state backend, and start the workflow by hand. That run applies with a role that may read
# the secret, and so records the secret's version in the state. The nightly run compares versions,
# so its own role needs only secretsmanager:DescribeSecret.

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source  = "billetdev/billet"
      version = ">= 0.1.0"
    }
  }
}

variable "role" {
  description = "ARN of the role that trusts the repository."
  type        = string
}

variable "token_file" {
  description = "File with the job's token."
  type        = string
}

variable "deployment" {
  description = "billet deployment ID."
  type        = string
}

variable "secret_name" {
  description = "Name of the secret that the authority is published in."
  type        = string
}

provider "billet" {
  aws = {
    region = "eu-west-1"
    assume_role_with_web_identity = {
      role_arn                = var.role
      web_identity_token_file = var.token_file
    }
  }
}

resource "billet_wire_authority" "published" {
  deployment     = var.deployment
  store          = { secrets_manager = { secret_id = var.secret_name } }
  mint_if_absent = false
}

output "fingerprint" {
  description = "The authority that new hosts adopt."
  value       = billet_wire_authority.published.fingerprint
}
