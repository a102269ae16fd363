resource "billet_wire_authority" "parameter_adopted_tagged" {
  deployment = "91e535d5367d4c5f46dd80b8020bc622"
  store      = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_adopted_tagged", tags = { own = "tag" } } }
}

resource "billet_wire_authority" "parameter_minted" {
  deployment = "687ee3a2ce682e3e7c8ca03444b16300"
  store      = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_minted" } }
}

resource "billet_wire_authority" "parameter_minted_tagged" {
  deployment = "f998307bbfa10d63e2b83b272215b52f"
  store      = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_minted_tagged", kms_key_id = "alias/own", tags = { own = "tag" } } }
}

resource "billet_wire_authority" "secret_adopted" {
  deployment = "d0e81fbed08221b918315ebaa6cdd5a8"
  store      = { secrets_manager = { secret_id = "@AWS_NAME@/secret_adopted" } }
}

resource "billet_wire_authority" "secret_adopted_tagged" {
  deployment = "1bf9f3fb83ff279706a0f1084e245e85"
  store      = { secrets_manager = { secret_id = "@AWS_NAME@/secret_adopted_tagged", description = "own", tags = { own = "tag" } } }
}

resource "billet_wire_authority" "secret_imported" {
  deployment = "44ed608a6c0361fcacea8ed9736790a3"
  store      = { secrets_manager = { secret_id = "@AWS_NAME@/secret_imported" } }
}

resource "billet_wire_authority" "secret_imported_then_applied" {
  deployment = "678579fad71677445186adc3077d1ed4"
  store      = { secrets_manager = { secret_id = "@AWS_NAME@/secret_imported_then_applied" } }
}

resource "billet_wire_authority" "secret_minted" {
  deployment = "14e71fdfe408d09c3484aa0fd6a688c9"
  store      = { secrets_manager = { secret_id = "@AWS_NAME@/secret_minted" } }
}

resource "billet_wire_authority" "secret_minted_tagged" {
  deployment = "44a96f9d3de48db6355d7a1198084bcc"
  store      = { secrets_manager = { secret_id = "@AWS_NAME@/secret_minted_tagged", kms_key_id = "alias/own", description = "own", tags = { own = "tag" } } }
}
