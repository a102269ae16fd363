output "fingerprint" {
  value = billet_wire_authority.trial.fingerprint
}
