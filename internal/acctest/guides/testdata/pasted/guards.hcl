mint_if_absent = false

lifecycle {
  postcondition {
    condition = contains(
      [self.fingerprint, self.published_previous_fingerprint],
      jsondecode(file("${path.module}/authority.json")).authority_fingerprint
    )
    error_message = <<-TEXT
      The store does not hold the authority that authority.json names.
      Check the workspace and the variables first. This run has the deployment ID
      ${self.deployment}. Its ID, store and region must match that file.
      If they match, see "If the postcondition fails" in the provider's guide "Provision billet controllers".
    TEXT
  }
}
