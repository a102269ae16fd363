data "aws_partition" "current" {}

# A controller looks up a store's name in the account of its own role.
data "aws_caller_identity" "current" {}

locals {
  store     = var.authority.location
  partition = data.aws_partition.current.partition
  # A file has no region, and gets no policy.
  scope = local.store.kind == "file" ? "" : "${local.store.region}:${data.aws_caller_identity.current.account_id}"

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

  policy = local.store.kind == "file" ? null : jsonencode({
    Version = "2012-10-17", Statement = local.statements[local.store.kind]
  })
}

# With count, reordering the roles could delete a policy that the same apply has just written.
resource "aws_iam_role_policy" "authority" {
  for_each = var.role_names

  role = each.value
  # The ID keeps the policies apart if one role serves several deployments.
  name   = "billet-authority-${var.authority.deployment}"
  policy = local.policy

  lifecycle {
    precondition {
      condition     = local.store.kind != "file"
      error_message = "A file store needs no IAM policy. Remove this module call, or set role_names = []."
    }
  }
}
