package secretsmanagerstore

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// ErrReplicated says that the secret has replicas in other regions.
var ErrReplicated = errors.New("a secret with replicas cannot be deleted")

// CheckReplication reports, for a plan, that the secret cannot be deleted because it is a replica
// (*ReplicaError) or has replicas (ErrReplicated). Every other obstacle, including a failed call,
// is left to Delete, which repeats this check before it writes.
func (s *Store) CheckReplication(ctx context.Context) error {
	found, _ := s.describe(ctx)
	if found.replica != nil {
		return found.replica
	}
	if len(found.replicaRegions) > 0 {
		return s.replicated(found)
	}
	return nil
}

func (s *Store) replicated(found state) error {
	remove := append([]string{"secretsmanager", "remove-regions-from-replication",
		"--secret-id", s.config.SecretID, "--remove-replica-regions"}, found.replicaRegions...)
	return fmt.Errorf(`%w: %s is replicated to %s. Apply deletion_policy = "retain" first, `+
		"or delete the replicas:%s", ErrReplicated, s.site.Subject,
		strings.Join(found.replicaRegions, ", "),
		paste.Block(awscall.Command(s.config.Region, remove...)))
}
