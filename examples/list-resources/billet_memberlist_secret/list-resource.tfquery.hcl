list "billet_memberlist_secret" "antrea" {
  provider = billet

  config {
    namespace = "kube-system"
  }
}
