package secretsmanagerstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"
)

// ErrReplicated says that the secret has replicas in other regions or accounts.
var ErrReplicated = errors.New("a secret with replicas cannot be deleted")

// CheckReplication reports, for a plan, that the secret cannot be deleted because it is a replica
// (*ReplicaError) or has replicas (ErrReplicated). Every other obstacle, including a failed call,
// is left to Delete, which repeats this check before it writes.
func (s *Store) CheckReplication(ctx context.Context) error {
	found, _ := s.describe(ctx)
	if found.replica != nil {
		return found.replica
	}
	if found.replicas.exist() {
		return s.replicated(found)
	}
	return nil
}

func (s *Store) replicated(found state) error {
	var remedies []string
	if len(found.replicas.regions) > 0 {
		remedies = append(remedies,
			"delete the replicas with aws secretsmanager remove-regions-from-replication")
	}
	if len(found.replicas.crossAccountARNs) > 0 {
		remedies = append(remedies, "unlink the other account's replica, which keeps the private "+
			"keys, with aws secretsmanager disassociate-cross-account-replica")
	}
	places := slices.Concat(found.replicas.regions, found.replicas.crossAccountARNs)
	return fmt.Errorf(`%w: %s is replicated to %s. Apply deletion_policy = "retain" first, or %s`,
		ErrReplicated, s.site.Subject, strings.Join(places, ", "), strings.Join(remedies, ", and "))
}

// replicas lists the replicas that prevent the deletion of a primary secret.
type replicas struct{ regions, crossAccountARNs []string }

func (r replicas) exist() bool { return len(r.regions)+len(r.crossAccountARNs) > 0 }

func replicasOf(secret *secretsmanager.DescribeSecretOutput) (found replicas) {
	for _, replica := range secret.ReplicationStatus {
		found.regions = append(found.regions, aws.ToString(replica.Region))
	}
	for _, replica := range secret.CrossAccountReplicas {
		// The other account has promoted a detached replica to a standalone secret.
		if replica.ReplicationStatus != types.StatusTypeDetached {
			arn := aws.ToString(replica.ReplicaSecretARN)
			found.crossAccountARNs = append(found.crossAccountARNs, arn)
		}
	}
	return found
}

// replicaError returns nil unless the secret is a replica.
func (s *Store) replicaError(secret *secretsmanager.DescribeSecretOutput) *ReplicaError {
	// A replica that its primary has detached remains a replica until it is promoted.
	if primary := secret.CrossAccountPrimary; primary != nil {
		arn := aws.ToString(primary.PrimarySecretARN)
		return &ReplicaError{Subject: s.site.Subject, PrimaryARN: arn}
	}
	// The service names the primary region of a primary secret, too.
	region, primary := RegionOf(aws.ToString(secret.ARN)), aws.ToString(secret.PrimaryRegion)
	if region != "" && primary != "" && primary != region {
		return &ReplicaError{Subject: s.site.Subject, PrimaryRegion: primary}
	}
	return nil
}
