# Controllers install this authority with `terraform-provider-billet adopt`.
resource "billet_wire_authority" "this" {
  deployment = "0123456789abcdef0123456789abcdef"

  store = {
    ssm_parameter = { prefix = "/billet/prod", region = "eu-west-1" }
  }
}

output "fingerprint" {
  value = billet_wire_authority.this.fingerprint
}
