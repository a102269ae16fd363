package secretsmanagerstore

import (
	"cmp"
	"context"
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// DefaultKey encrypts a secret for which DescribeSecret names no key.
const DefaultKey = "alias/aws/secretsmanager"

func compareKeys(a, b string) awssettings.KeyComparison {
	return awssettings.CompareKeys(a, b, DefaultKey)
}

// AllowKeyChange implements awssettings.Store.
func (s *Store) AllowKeyChange() { s.mayChangeKey = true }

// KeyVersion returns the zero Version, because the key belongs to the secret and not to a version.
func (s *Store) KeyVersion() wireshare.Version { return "" }

// Preview implements awssettings.Store. After CheckPublish, it sends no request.
func (s *Store) Preview(ctx context.Context, intent awssettings.Intent) (preview awssettings.Preview) {
	if intent != awssettings.Keep && !s.mayChangeKey {
		preview.KeyDoubt = s.CheckKey(ctx)
	}
	if !intent.Publishes() {
		return preview
	}
	switch found, err := s.cachedState(ctx); {
	case err != nil:
	case found.exists && (!s.mayChangeKey || s.config.KMSKeyID == ""):
		preview.Key = cmp.Or(found.kmsKeyID, DefaultKey)
	default:
		preview.Key = cmp.Or(s.config.KMSKeyID, DefaultKey)
	}
	return preview
}

// CheckKey implements awssettings.Store. It sends no request if no key is configured, or if this
// store has just set the key.
func (s *Store) CheckKey(ctx context.Context) error {
	if s.config.KMSKeyID == "" || s.created.Load() || s.keyChanged.Load() {
		return nil
	}
	found, err := s.cachedState(ctx)
	if err != nil {
		return err
	}
	if mismatch := s.keyMismatch(found); mismatch != nil {
		return mismatch
	}
	return nil
}

func (s *Store) keyMismatch(found state) *awssettings.KeyError {
	comparison := compareKeys(s.config.KMSKeyID, found.kmsKeyID)
	if !found.exists || s.config.KMSKeyID == "" || comparison == awssettings.SameKey {
		return nil
	}
	return &awssettings.KeyError{
		Subject: s.site.Subject, Configured: s.config.KMSKeyID, Actual: cmp.Or(found.kmsKeyID, DefaultKey),
		Comparison: comparison, Command: awscall.Command(s.config.Region, "secretsmanager", "update-secret",
			"--secret-id", s.config.SecretID, "--kms-key-id", s.config.KMSKeyID),
	}
}

// ensureKey runs before each PutSecretValue, because that call has no KMS key parameter and
// silently uses the secret's current key.
func (p *publication) ensureKey(ctx context.Context) error {
	if p.config.KMSKeyID == "" || p.keyChanged.Load() {
		return nil
	}
	found, err := p.cachedState(ctx)
	if err != nil {
		return err
	}
	mismatch := p.keyMismatch(found)
	switch {
	case mismatch == nil:
		return nil
	case found.refusal() != nil:
		return found.refusal()
	case p.mayChangeKey:
		err := p.requests.Add(p.site, "UpdateSecret", p.setKey(ctx, p.config.KMSKeyID))
		if !awscall.IsDenied(err) {
			return err
		}
		if mismatch.Comparison == awssettings.DifferentKey {
			return fmt.Errorf("%w. The %w", err, mismatch)
		}
	case mismatch.Comparison == awssettings.DifferentKey:
		return mismatch
	}
	return nil
}
