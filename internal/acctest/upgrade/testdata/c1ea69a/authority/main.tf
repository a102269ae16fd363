resource "billet_wire_authority" "file_adopted" {
  deployment      = "65c02981c94f291cee0df8cd229f630e"
  state_dir       = "@ROOT@/hosts/file_adopted"
  store           = { file = { path = "@ROOT@/stores/file_adopted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "file_consent" {
  deployment                = "a27f0bfd9bc8c2c8f0072c7e76480754"
  state_dir                 = "@ROOT@/hosts/file_consent"
  store                     = { file = { path = "@ROOT@/stores/file_consent" } }
  allow_replacing_published = "SHA256:6eCAC67dY84ibo65276mgxKSJU8TpMIUexQtaWvJ9hM"
}

resource "billet_wire_authority" "file_minted" {
  deployment      = "3930b61917beff1a3cd1158e264e5da3"
  state_dir       = "@ROOT@/hosts/file_minted"
  store           = { file = { path = "@ROOT@/stores/file_minted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "file_rotating" {
  deployment        = "0028b7b5c3b80460e937cf48af3dd9e0"
  state_dir         = "@ROOT@/hosts/file_rotating"
  store             = { file = { path = "@ROOT@/stores/file_rotating" } }
  publish_rotations = true
}

resource "billet_wire_authority" "parameter_adopted" {
  deployment      = "8c1313003ccc1c4fb0493c67427e4054"
  state_dir       = "@ROOT@/hosts/parameter_adopted"
  store           = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_adopted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "parameter_consent" {
  deployment                = "ea28450fc830d62b7f0de5fe35b60523"
  state_dir                 = "@ROOT@/hosts/parameter_consent"
  store                     = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_consent" } }
  allow_replacing_published = "SHA256:X1pac3/gssUsx2ngL/413wxjWJvFFV7ACB1NmWjEuBI"
}

resource "billet_wire_authority" "parameter_minted" {
  deployment      = "687ee3a2ce682e3e7c8ca03444b16300"
  state_dir       = "@ROOT@/hosts/parameter_minted"
  store           = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_minted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "parameter_rotating" {
  deployment        = "29be0f3599dca8c3ce98d1e72b5ec4bc"
  state_dir         = "@ROOT@/hosts/parameter_rotating"
  store             = { ssm_parameter = { prefix = "/@AWS_NAME@/parameter_rotating" } }
  publish_rotations = true
}

resource "billet_wire_authority" "secret_adopted" {
  deployment      = "d0e81fbed08221b918315ebaa6cdd5a8"
  state_dir       = "@ROOT@/hosts/secret_adopted"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_adopted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "secret_consent" {
  deployment                = "c01a5abe4022c549ad51b6ff7ec020fb"
  state_dir                 = "@ROOT@/hosts/secret_consent"
  store                     = { secrets_manager = { secret_id = "@AWS_NAME@/secret_consent" } }
  allow_replacing_published = "SHA256:4/fu9ZiIrJ7fZOOHpQi6Nlbikt+4s2S9T0WjqvKoK1Q"
}

resource "billet_wire_authority" "secret_minted" {
  deployment      = "14e71fdfe408d09c3484aa0fd6a688c9"
  state_dir       = "@ROOT@/hosts/secret_minted"
  store           = { secrets_manager = { secret_id = "@AWS_NAME@/secret_minted" } }
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "secret_rotating" {
  deployment        = "6b2522bc001a072b49109a7000321d92"
  state_dir         = "@ROOT@/hosts/secret_rotating"
  store             = { secrets_manager = { secret_id = "@AWS_NAME@/secret_rotating" } }
  publish_rotations = true
}
