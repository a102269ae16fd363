output "policy" {
  description = "The controllers' IAM policy as JSON, to attach elsewhere. Null for a file store."
  value       = local.policy
}
