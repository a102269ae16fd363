variable "authority" {
  description = "The whole authority module, such as module.billet_authority."
  type = object({
    deployment = string
    location   = object({ kind = string, place = string, region = string })
  })
  nullable = false

  validation {
    condition     = contains(["secrets_manager", "ssm_parameter", "file"], var.authority.location.kind)
    error_message = "The kind of store is not supported. Pass an authority module of the same version as this module."
  }
}

variable "role_names" {
  description = "Names of the controllers' IAM roles. The names must be known at plan time. For a role that your configuration creates, attach the output policy to the role's id instead."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for name in var.role_names : can(regex("^[\\w+=,.@-]{1,64}$", name))])
    error_message = "Each entry must be the name of an IAM role. In a role's ARN, the name follows the last slash."
  }
}
