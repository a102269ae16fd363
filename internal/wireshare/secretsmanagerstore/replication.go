package secretsmanagerstore

import (
	"context"
	"errors"
	"fmt"
	"strings"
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
	return fmt.Errorf(`%w: %s is replicated to %s. Apply deletion_policy = "retain" first, `+
		"or delete the replicas with aws secretsmanager remove-regions-from-replication",
		ErrReplicated, s.site.Subject, strings.Join(found.replicaRegions, ", "))
}
