resource "billet_memberlist_secret" "adopted" {
  namespace       = "@NAMESPACE@"
  name            = "adopted"
  deletion_policy = "delete"
}

resource "billet_memberlist_secret" "consent" {
  namespace           = "@NAMESPACE@"
  name                = "consent"
  allow_replacing_key = "SHA256:o08ikJgLM80FyVhi8Xpv+zaZl+EW/RilM683YfCx/B4"
}

resource "billet_memberlist_secret" "created" {
  namespace       = "@NAMESPACE@"
  name            = "created"
  deletion_policy = "delete"
}

resource "billet_memberlist_secret" "filled" {
  namespace       = "@NAMESPACE@"
  name            = "filled"
  deletion_policy = "delete"
}

resource "billet_memberlist_secret" "rotated" {
  namespace           = "@NAMESPACE@"
  name                = "rotated"
  rotate_when_changed = { n = "2" }
  labels              = { team = "network" }
  timeouts            = { read = "4m" }
}

resource "billet_memberlist_secret" "token" {
  namespace  = "@NAMESPACE@"
  name       = "token"
  kubernetes = { host = "https://@SERVER@", insecure = true, token = "@TOKEN@" }
}
