# Checks for a platform that detects drift with refresh-only plans. Copy the check for your resource
# into your configuration, and alert on failed checks, which do not change the exit status.

resource "billet_memberlist_secret" "antrea" {}

check "gossip_key" {
  assert {
    condition     = billet_memberlist_secret.antrea.refresh_failed_at == null
    error_message = "The gossip Secret could not be read. Run an ordinary plan to see the error."
  }

  assert {
    condition = try(provider::billet::same_fingerprint(
      billet_memberlist_secret.antrea.live_key_fingerprints[0],
      billet_memberlist_secret.antrea.primary_key_fingerprint,
    ), false)
    error_message = <<-TEXT
      The accepted gossip key was not found as the primary key.
      Secret: ${billet_memberlist_secret.antrea.id}
      Accepted: ${billet_memberlist_secret.antrea.primary_key_fingerprint}
      Live: ${try(billet_memberlist_secret.antrea.live_key_fingerprints[0], "none was read")}
      Run an ordinary plan, which names the cluster and the remedies.
    TEXT
  }
}

resource "billet_wire_authority" "this" {
  deployment = "0123456789abcdef0123456789abcdef"
  store      = { file = { path = "/mnt/shared/billet/node-wire-authority.json" } }
}

# This check also fails after a rotation is published, until an apply accepts the new authority.
check "authority" {
  assert {
    condition     = billet_wire_authority.this.refresh_failed_at == null
    error_message = "The store or the host could not be read. Run an ordinary plan to see the error."
  }

  assert {
    condition = try(provider::billet::same_fingerprint(
      billet_wire_authority.this.published_fingerprint,
      billet_wire_authority.this.fingerprint,
    ), false)
    error_message = "The accepted authority was not found in the store. Run an ordinary plan, which names the remedies."
  }

  assert {
    condition = billet_wire_authority.this.state_dir == null || try(provider::billet::same_fingerprint(
      billet_wire_authority.this.local_fingerprint,
      billet_wire_authority.this.fingerprint,
    ), false)
    error_message = "The accepted authority was not found on this host. Run an ordinary plan, which names the remedies."
  }
}
