locals {
  # A fingerprint is public. If the pin stayed sensitive, Terraform would withhold the error below.
  pin = nonsensitive(var.fingerprint == null ? null : trimspace(var.fingerprint))

  store = var.store != null ? var.store : {
    secrets_manager = {
      secret_id = "billet/${var.deployment}/node-wire-authority"
      region    = var.region
      # An adopted secret gets the provider's default_tags only if the store has a description or tags.
      description = "billet's certificate authority"
      kms_key_id  = null
      tags        = null
    }
    ssm_parameter = null
    file          = null
  }
  kind = local.store.secrets_manager != null ? "secrets_manager" : local.store.ssm_parameter != null ? "ssm_parameter" : "file"

  # The fourth field of an ARN is its region. coalesce fails for a region that is null or empty.
  region = try(coalesce(local.store[local.kind].region), split(":", local.store.secrets_manager.secret_id)[3], null)
}

resource "billet_wire_authority" "this" {
  deployment            = var.deployment
  store                 = local.store
  mint_if_absent        = local.pin == null && var.mint_if_absent != false
  allow_replacing_local = var.allow_replacing_local
  deletion_policy       = var.deletion_policy
  timeouts              = var.timeouts

  # Terraform 1.8 cannot compare two variables in a validation, so preconditions compare them.
  # Terraform withholds a message that depends on a sensitive input, and warns even if the condition holds.
  # nonsensitive reveals only the kind of store and the deployment ID, which the resource's id shows anyway.
  lifecycle {
    # A module cannot read the provider's region, and a guess could send the controllers to a different store.
    precondition {
      condition     = local.kind == "file" || local.region != null
      error_message = "The controllers need the store's region. Set region ${nonsensitive(var.store == null ? "in the module call" : "inside store.${local.kind}")}."
    }

    precondition {
      condition     = var.region == null || local.region == null || var.region == local.region
      error_message = "The inputs region and store name different regions. Remove the input region, which applies only to the default store."
    }

    precondition {
      condition     = local.pin == null || var.mint_if_absent != true
      error_message = "A new authority cannot match the input fingerprint. If this deployment is new or is starting over, remove fingerprint for this apply. Otherwise remove mint_if_absent."
    }

    # The bundle holds both authorities of an overlap. published_previous_fingerprint would not do:
    # it is unknown in a plan that changes the store, and null after a failed refresh.
    # Under mock_provider the bundle is random text, so the fingerprint counts too.
    # The parentheses around self keep Terraform from printing the whole bundle in the error.
    postcondition {
      condition = local.pin == null ? true : (self).fingerprint == local.pin || contains([
        for pem in regexall("(?s)-----BEGIN.+?END CERTIFICATE-----", (self).trust_bundle_pem) :
        provider::billet::ca_fingerprint(pem)
      ], local.pin)
      error_message = <<-TEXT
        The store does not hold the authority that the module's fingerprint pins.

            Deployment:  ${nonsensitive(self.deployment)}
            Pinned:      ${coalesce(local.pin, "none")}
            Found:       ${coalesce(self.fingerprint, "none")}

        Check that the workspace, the ID, the store and the pin belong to one deployment.

        Move the pin only if your latest rotation or undo ended at the authority that was found.

        Otherwise the store may have been rolled back or overwritten. Keep the pin and repair the store, even if some nodes still use the authority that was found.

        Steps: https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/controllers.md#if-the-postcondition-fails
      TEXT
    }
  }
}
