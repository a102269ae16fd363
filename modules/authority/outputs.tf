# Every output refers to the resource, so that a failed pin also stops whatever uses the output.
locals {
  applied_store = billet_wire_authority.this.store[local.kind]
  place = (
    local.kind == "secrets_manager" ? local.applied_store.secret_id :
    local.kind == "ssm_parameter" ? local.applied_store.prefix : pathexpand(local.applied_store.path)
  )
}

output "fingerprint" {
  description = "Fingerprint of the accepted authority."
  value       = billet_wire_authority.this.fingerprint
}

output "ansible_vars" {
  description = "Variables for the playbooks of billetdev.authority. All are public."
  # A null would override the inventory's value.
  value = { for name, value in {
    authority_deployment  = billet_wire_authority.this.deployment
    authority_fingerprint = billet_wire_authority.this.fingerprint
    authority_store       = "${local.kind}=${local.place}"
    authority_region      = local.region
    # A secret keeps its KMS key, but each publish to a parameter chooses the KMS key again.
    authority_kms_key_id = local.kind == "ssm_parameter" ? local.applied_store.kms_key_id : null
  } : name => value if value != null }
}

output "deployment" {
  description = "The deployment ID."
  value       = billet_wire_authority.this.deployment
}

output "location" {
  description = "The store's kind, its place (a name, ARN, prefix or path) and its region, which is null for a file."
  value       = { kind = local.kind, place = local.place, region = local.region }
}

output "trust_bundle_pem" {
  description = "The current and, during a rotation, the previous CA certificate."
  value       = billet_wire_authority.this.trust_bundle_pem
}

output "not_after" {
  description = "Expiry time of the accepted authority (RFC 3339, UTC)."
  value       = billet_wire_authority.this.not_after
}

output "published_fingerprint" {
  description = "Fingerprint that the last refresh found in the store, or null. Use it only in check blocks."
  value       = billet_wire_authority.this.published_fingerprint
}

output "refresh_failed_at" {
  description = "Time of the last refresh if that refresh could not read the store, otherwise null."
  value       = billet_wire_authority.this.refresh_failed_at
}
