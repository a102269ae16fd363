variable "expected" {
  description = "Expected primary key fingerprint."
  type        = string
}

resource "billet_memberlist_secret" "antrea" {}

output "as_expected" {
  value = provider::billet::same_fingerprint(
    var.expected, billet_memberlist_secret.antrea.primary_key_fingerprint
  )
}
