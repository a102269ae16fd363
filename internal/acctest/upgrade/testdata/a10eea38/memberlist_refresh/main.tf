resource "billet_memberlist_secret" "failed" {
  namespace       = "@NAMESPACE@"
  name            = "failed"
  deletion_policy = "delete"
  kubernetes      = { config_path = "@KUBECONFIG@" }
}

resource "billet_memberlist_secret" "imported" {
  namespace = "@NAMESPACE@"
  name      = "imported"
}
