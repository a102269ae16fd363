package secretsmanagerstore

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// RotationWarning implements wireshare.RotationReporter.
func (s *Store) RotationWarning() string {
	if !s.rotates.Load() {
		return ""
	}
	command := func(call string) string {
		return paste.Block(awscall.Command(s.config.Region, "secretsmanager", call, "--secret-id", s.config.SecretID))
	}
	// The read-only command comes first, because a mistyped name may select someone else's secret, which
	// needs its rotation.
	return "Automatic rotation is enabled, which overwrites this secret. Check whose secret it is:" +
		command("describe-secret") + "If the secret is billet's, exempt it from rotation rules, and run:" +
		command("cancel-rotate-secret")
}

// LookUpRotation implements wireshare.RotationReporter.
func (s *Store) LookUpRotation(ctx context.Context) {
	// Ignore a failure: the caller is already reporting an error, and a reader may lack DescribeSecret.
	_, _ = s.cachedState(ctx)
}
