resource "billet_memberlist_secret" "adopted" {
  namespace       = "@NAMESPACE@"
  name            = "adopted"
  deletion_policy = "delete"
}

resource "billet_memberlist_secret" "consent" {
  namespace           = "@NAMESPACE@"
  name                = "consent"
  allow_replacing_key = "SHA256:aG3MKAxAwebg2qWxdclLZVkQhzAOAYtfYJfgieG/NBQ"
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

resource "billet_memberlist_secret" "kept" {
  namespace           = "@NAMESPACE@"
  name                = "kept"
  rotate_when_changed = { n = "2" }
  keep_previous_key   = true
}

resource "billet_memberlist_secret" "rotated" {
  namespace           = "@NAMESPACE@"
  name                = "rotated"
  rotate_when_changed = { n = "2" }
  labels              = { team = "network" }
  timeouts            = { read = "4m" }
}

resource "billet_memberlist_secret" "staged" {
  namespace           = "@NAMESPACE@"
  name                = "staged"
  rotate_when_changed = { n = "2" }
  keep_previous_key   = true
  promote_key         = "SHA256:XK2KuRxM38K70igUmPp+UEgwG5TGKfNmoUAlC5mdQ1E"
}

resource "billet_memberlist_secret" "token" {
  namespace  = "@NAMESPACE@"
  name       = "token"
  kubernetes = { host = "https://@SERVER@", insecure = true, token = "@TOKEN@" }
}
