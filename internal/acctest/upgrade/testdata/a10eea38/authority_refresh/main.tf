resource "billet_wire_authority" "file_host_unread" {
  deployment      = "09e1d730ea1d0b51e4d60a2e8ad2a4f0"
  store           = { file = { path = "@ROOT@/stores/file_host_unread" } }
  state_dir       = "@ROOT@/hosts/file_host_unread"
  deletion_policy = "delete_published"
}

resource "billet_wire_authority" "file_store_unread" {
  deployment      = "9d227eda6765586cf50015b535aba51b"
  store           = { file = { path = "@ROOT@/stores/file_store_unread" } }
  state_dir       = "@ROOT@/hosts/file_store_unread"
  deletion_policy = "delete_published"
}
