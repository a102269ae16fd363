# Fails a GitHub Actions job if no authority is published. The job needs no stored AWS
# credentials: it exchanges its OIDC token for a role. See workflow.yaml.

terraform {
  required_providers {
    billet = {
      source = "billetdev/billet"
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

data "billet_wire_authority" "published" {
  deployment = var.deployment
  source     = "published"
  store      = { secrets_manager = { secret_id = var.secret_name } }

  lifecycle {
    postcondition {
      condition     = self.exists
      error_message = "No authority is published in ${var.secret_name}."
    }
  }
}

output "fingerprint" {
  description = "The authority that new hosts adopt."
  value       = data.billet_wire_authority.published.fingerprint
}
