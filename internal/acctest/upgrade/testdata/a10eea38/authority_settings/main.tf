resource "billet_wire_authority" "parameter_applied" {
  deployment      = "c234be4bb3619e02bfaec7d0b570f738"
  deletion_policy = "retain"
  store           = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_applied", kms_key_id = "alias/old" } }
}

resource "billet_wire_authority" "parameter_denied" {
  deployment      = "95648fb352b211fccc15a29cec363e82"
  deletion_policy = "retain"
  store           = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_denied", kms_key_id = "alias/new" } }
}

resource "billet_wire_authority" "secret_applied" {
  deployment      = "c84bb8b78d9e49e09e254a3899590dc2"
  deletion_policy = "retain"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_applied", kms_key_id = "alias/old", description = "old", tags = { old = "tag" } } }
}

resource "billet_wire_authority" "secret_denied" {
  deployment      = "853a47321c079bc417c6b1c0fe3194ec"
  deletion_policy = "retain"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_denied", kms_key_id = "alias/new", description = "new", tags = { new = "tag" } } }
}

resource "billet_wire_authority" "secret_failed" {
  deployment      = "cd22ef2b3a64c6ecf655037181a0fca3"
  deletion_policy = "retain"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_failed", kms_key_id = "alias/new", description = "new", tags = { new = "tag" } } }
}
