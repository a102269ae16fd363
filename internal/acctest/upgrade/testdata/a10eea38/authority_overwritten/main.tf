resource "billet_wire_authority" "file_minted" {
  deployment = "3930b61917beff1a3cd1158e264e5da3"
  store      = { file = { path = "@ROOT@/stores/file_minted" } }
  state_dir  = "@ROOT@/hosts/file_minted"
}

resource "billet_wire_authority" "file_store_only_minted" {
  deployment = "4c5de689793e73fa929ef2d4e5c61fcf"
  store      = { file = { path = "@ROOT@/stores/file_store_only_minted" } }
}

resource "billet_wire_authority" "file_writer" {
  deployment = "8fe09ec0db89d024ea2cf4e9ad6fc8af"
  store      = { file = { path = "@ROOT@/stores/file_writer" } }
  state_dir  = "@ROOT@/hosts/file_writer"
}
