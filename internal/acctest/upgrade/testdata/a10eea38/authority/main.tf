resource "billet_wire_authority" "file_adopted" {
  deployment      = "65c02981c94f291cee0df8cd229f630e"
  store           = { file = { path = "@ROOT@/stores/file_adopted" } }
  state_dir       = "@ROOT@/hosts/file_adopted"
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "file_consent" {
  deployment                = "a27f0bfd9bc8c2c8f0072c7e76480754"
  store                     = { file = { path = "@ROOT@/stores/file_consent" } }
  state_dir                 = "@ROOT@/hosts/file_consent"
  allow_replacing_published = "SHA256:gsplniU2gg6J2TTm1RsEIZHSloXFWcAIvL5ltm2jQKo"
}

resource "billet_wire_authority" "file_minted" {
  deployment      = "3930b61917beff1a3cd1158e264e5da3"
  store           = { file = { path = "@ROOT@/stores/file_minted" } }
  state_dir       = "@ROOT@/hosts/file_minted"
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "file_rotating" {
  deployment        = "0028b7b5c3b80460e937cf48af3dd9e0"
  store             = { file = { path = "@ROOT@/stores/file_rotating" } }
  state_dir         = "@ROOT@/hosts/file_rotating"
  publish_rotations = true
}

resource "billet_wire_authority" "file_store_only_minted" {
  deployment      = "4c5de689793e73fa929ef2d4e5c61fcf"
  store           = { file = { path = "@ROOT@/stores/file_store_only_minted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "parameter_adopted" {
  deployment      = "8c1313003ccc1c4fb0493c67427e4054"
  store           = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_adopted" } }
  state_dir       = "@ROOT@/hosts/parameter_adopted"
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "parameter_consent" {
  deployment                = "ea28450fc830d62b7f0de5fe35b60523"
  store                     = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_consent" } }
  state_dir                 = "@ROOT@/hosts/parameter_consent"
  allow_replacing_published = "SHA256:L44UC/Jl9rmP/dwhQ1zfjdyJ3qxccB4NcMCY4H44XF0"
}

resource "billet_wire_authority" "parameter_minted" {
  deployment      = "687ee3a2ce682e3e7c8ca03444b16300"
  store           = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_minted" } }
  state_dir       = "@ROOT@/hosts/parameter_minted"
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "parameter_rotating" {
  deployment        = "29be0f3599dca8c3ce98d1e72b5ec4bc"
  store             = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_rotating" } }
  state_dir         = "@ROOT@/hosts/parameter_rotating"
  publish_rotations = true
}

resource "billet_wire_authority" "parameter_store_only_minted" {
  deployment      = "68a4da3e90bcf12c49576ef463eae986"
  store           = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_store_only_minted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "secret_adopted" {
  deployment      = "d0e81fbed08221b918315ebaa6cdd5a8"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_adopted" } }
  state_dir       = "@ROOT@/hosts/secret_adopted"
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "secret_consent" {
  deployment                = "c01a5abe4022c549ad51b6ff7ec020fb"
  store                     = { secrets_manager = { secret_id = "@AWS_NAME@/secret_consent" } }
  state_dir                 = "@ROOT@/hosts/secret_consent"
  allow_replacing_published = "SHA256:dmhHht26K5u7euEzvos2avoueKa9iKu93yCvPrPa1To"
}

resource "billet_wire_authority" "secret_minted" {
  deployment      = "14e71fdfe408d09c3484aa0fd6a688c9"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_minted" } }
  state_dir       = "@ROOT@/hosts/secret_minted"
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "secret_rotating" {
  deployment        = "6b2522bc001a072b49109a7000321d92"
  store             = { secrets_manager = { secret_id = "@AWS_NAME@/secret_rotating" } }
  state_dir         = "@ROOT@/hosts/secret_rotating"
  publish_rotations = true
}

resource "billet_wire_authority" "secret_store_only_minted" {
  deployment      = "d7fb535572e49509783eb8f87928d9c4"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_store_only_minted" } }
  deletion_policy = "delete_published"
}
