package secretsmanagerstore

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// SecretVersion identifies one value, which never changes. The ARN is part of the identity because
// writers choose version IDs, so a recreated secret can reuse an ID for a different value.
type SecretVersion struct {
	ARN string `json:"arn"`
	ID  string `json:"id"`
}

// LastRead returns the version whose value the store read last, or the zero version. After a
// successful publish that is the published version, because a publish ends with a read.
func (s *Store) LastRead() SecretVersion {
	if version := s.lastRead.Load(); version != nil {
		return *version
	}
	return SecretVersion{}
}

// VersionID implements wireshare.VersionKeeper.
func (s *Store) VersionID(read wireshare.Version) string { return string(read) }

// CurrentVersion returns the version at AWSCURRENT with one DescribeSecret, and never asks for the
// value. A missing, empty or scheduled secret gives the same errors as in ReadAuthority.
func (s *Store) CurrentVersion(ctx context.Context) (SecretVersion, error) {
	if err := s.config.Validate(); err != nil {
		return SecretVersion{}, err
	}
	found, err := s.describe(ctx)
	switch {
	case err != nil:
		return SecretVersion{}, err
	case found.scheduled != nil:
		return SecretVersion{}, found.scheduled
	case !found.exists && isARN(s.config.SecretID):
		return SecretVersion{}, &AbsentError{Subject: s.site.Subject}
	case found.current == "":
		return SecretVersion{}, wireshare.ErrNoAuthority
	}
	return SecretVersion{ARN: found.arn, ID: found.current}, nil
}
