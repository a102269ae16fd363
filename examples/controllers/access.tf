# Lets the controllers adopt the authority and publish a rotation. The policy allows reading the
# private key. It does not allow creating or deleting the secret.
variable "controller_role_names" {
  description = "The controllers' IAM roles, such as role_name of billet's control-plane-postgres module."
  type        = set(string)
}

provider "aws" {
  region              = local.region
  allowed_account_ids = [local.account_id]
}

data "aws_partition" "current" {}

locals {
  partition  = data.aws_partition.current.partition
  secret_arn = "arn:${local.partition}:secretsmanager:${local.region}:${local.account_id}:secret:${local.secret_id}"
}

resource "aws_iam_role_policy" "authority" {
  for_each = var.controller_role_names

  role = each.value
  name = "billet-authority-${var.deployment}"
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect = "Allow"
      Action = [
        "secretsmanager:GetSecretValue",
        "secretsmanager:DescribeSecret",
        "secretsmanager:PutSecretValue",
        "secretsmanager:UpdateSecretVersionStage",
      ]
      # AWS adds six random characters to a secret's ARN.
      Resource = [local.secret_arn, "${local.secret_arn}-??????"]
    }]
  })
}
