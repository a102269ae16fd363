package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/iam"
	"github.com/aws/aws-sdk-go-v2/service/kms"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

type resourceKind string

const (
	kindKey       resourceKind = "key"
	kindSecret    resourceKind = "secret"
	kindParameter resourceKind = "parameter"
	kindRole      resourceKind = "role"
)

// awsResource is something that the run may have created.
type awsResource struct {
	kind resourceKind
	name string
}

const (
	// policyName names each role's only policy.
	policyName = "permissions"
	// keyDeletionDays is the shortest waiting period that KMS allows.
	keyDeletionDays = 7
)

// inventory is the path of a file that lists each resource before its creation is requested. The
// cleanup does not ask AWS for a list, because ListSecrets may omit the last five minutes.
type inventory string

func (i inventory) add(r awsResource) error {
	file, err := os.OpenFile(string(i), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(file, r.kind, r.name)
	return errors.Join(err, file.Close())
}

func (i inventory) read() ([]awsResource, error) {
	text, err := os.ReadFile(string(i))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var resources []awsResource
	for line := range strings.Lines(string(text)) {
		kind, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		resources = append(resources, awsResource{resourceKind(kind), name})
	}
	return resources, err
}

// createKey returns the ARN of a new KMS key. The request is neither cancelled nor retried, because
// only its response names the key.
func (a account) createKey(ctx context.Context, description string) (string, error) {
	if ctx.Err() != nil {
		return "", context.Cause(ctx)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	output, err := kms.NewFromConfig(a.config).CreateKey(ctx,
		&kms.CreateKeyInput{Description: &description},
		func(o *kms.Options) { o.Retryer = aws.NopRetryer{} })
	if err != nil {
		return "", fmt.Errorf("%w\nIf a KMS key has the description %s, schedule its deletion",
			err, description)
	}
	return aws.ToString(output.KeyMetadata.Arn), nil
}

// cleanUp deletes the keys and the inventory's resources, even if ctx is cancelled. Its error names
// each resource that may remain.
func (a account) cleanUp(ctx context.Context, out io.Writer, keys []string, created inventory) error {
	fmt.Fprintln(out, "\nCleaning up.")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*retryTime)
	defer cancel()
	a.settle() // a request that was in flight may still create a resource
	left, readErr := created.read()
	for _, key := range keys {
		left = slices.Insert(left, 0, awsResource{kindKey, key})
	}
	err := errors.Join(readErr, a.eventually(ctx, func() (failures error) {
		left = slices.DeleteFunc(left, func(r awsResource) bool {
			err := a.remove(ctx, r)
			if err != nil {
				failures = errors.Join(failures, fmt.Errorf("%s %s: %w", r.kind, r.name, err))
			}
			return err == nil
		})
		return failures
	}))
	for _, key := range keys {
		if !slices.Contains(left, awsResource{kindKey, key}) {
			fmt.Fprintf(out, "Pending deletion for %d days, at no charge: %s\n", keyDeletionDays, key)
		}
	}
	if err != nil {
		return fmt.Errorf("the cleanup failed. Delete whichever of these exist:\n%w", err)
	}
	fmt.Fprintln(out, "Nothing else remains, except the free keys aws/secretsmanager and aws/ssm, "+
		"which AWS creates at their first use.")
	return nil
}

// remove succeeds if the resource does not exist.
func (a account) remove(ctx context.Context, r awsResource) (err error) {
	switch r.kind {
	case kindKey:
		id := path.Base(r.name) // moto does not accept the ARN here
		_, err = kms.NewFromConfig(a.config).ScheduleKeyDeletion(ctx, &kms.ScheduleKeyDeletionInput{
			KeyId: &id, PendingWindowInDays: aws.Int32(keyDeletionDays),
		})
	case kindSecret:
		_, err = secretsmanager.NewFromConfig(a.config).DeleteSecret(ctx,
			&secretsmanager.DeleteSecretInput{SecretId: &r.name, ForceDeleteWithoutRecovery: new(true)})
	case kindParameter:
		_, err = ssm.NewFromConfig(a.config).DeleteParameter(ctx, &ssm.DeleteParameterInput{Name: &r.name})
	case kindRole:
		roles := iam.NewFromConfig(a.config)
		_, err = roles.DeleteRolePolicy(ctx,
			&iam.DeleteRolePolicyInput{RoleName: &r.name, PolicyName: new(policyName)})
		if unlessMissing(err) == nil {
			_, err = roles.DeleteRole(ctx, &iam.DeleteRoleInput{RoleName: &r.name})
		}
	default:
		err = errors.New("unknown kind of resource")
	}
	return unlessMissing(err)
}

// unlessMissing returns nil if err says that a secret, parameter, role or policy does not exist.
func unlessMissing(err error) error {
	switch awscall.Code(err) {
	case "ResourceNotFoundException", "ParameterNotFound", "NoSuchEntity":
		return nil
	}
	return err
}
