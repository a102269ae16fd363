# Uses "hashicorp/aws" 6 to let the controllers read the private key and publish a rotation.
# The policy allows neither deleting the store nor creating a secret.
variable "controller_role_names" {
  description = "The controllers' IAM roles, such as role_name of billet's control-plane-postgres module."
  type        = set(string)
  default     = ["ROLE"]
}

provider "aws" {
  region              = local.region
  allowed_account_ids = [local.account_id]
}

data "aws_partition" "current" {}

locals {
  partition     = data.aws_partition.current.partition
  scope         = "${coalesce(local.store.region, local.region)}:${local.account_id}"
  secret_arn    = "arn:${local.partition}:secretsmanager:${local.scope}:secret:${local.store.place}"
  parameter_arn = "arn:${local.partition}:ssm:${local.scope}:parameter${trimsuffix(local.store.place, "/")}/node-wire-authority"

  statements = {
    secrets_manager = [{
      Effect = "Allow"
      Action = [
        "secretsmanager:GetSecretValue",
        "secretsmanager:DescribeSecret",
        "secretsmanager:PutSecretValue",
        "secretsmanager:UpdateSecretVersionStage",
      ]
      # AWS adds six random characters to a secret's ARN.
      Resource = startswith(local.store.place, "arn:") ? [local.store.place] : [local.secret_arn, "${local.secret_arn}-??????"]
    }]
    ssm_parameter = [
      { Effect = "Allow", Action = ["ssm:GetParameter", "ssm:PutParameter"], Resource = [local.parameter_arn] },
      # Lets a publish keep the parameter's KMS key. This action cannot be limited to one parameter.
      { Effect = "Allow", Action = ["ssm:DescribeParameters"], Resource = ["*"] },
    ]
  }
}

resource "aws_iam_role_policy" "authority" {
  for_each = var.controller_role_names

  role   = each.value
  name   = "billet-authority-${billet_wire_authority.this.deployment}"
  policy = jsonencode({ Version = "2012-10-17", Statement = local.statements[local.store.kind] })

  lifecycle {
    precondition {
      condition     = local.store.kind != "file"
      error_message = "A file store needs no IAM policy. Set controller_role_names = []."
    }
  }
}
