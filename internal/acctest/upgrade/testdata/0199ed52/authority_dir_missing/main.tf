resource "billet_wire_authority" "file_minted" {
  deployment = "3930b61917beff1a3cd1158e264e5da3"
  store      = { file = { path = "@ROOT@/stores/file_minted" } }
  state_dir  = "@ROOT@/hosts/file_minted"
}
