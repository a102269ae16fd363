package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

// accountVariable names the only account in which the tests may run.
const accountVariable = "BILLET_TEST_AWS_ACCOUNT"

var (
	errNoAccount    = errors.New("set " + accountVariable + " to the ID of the AWS account to test in")
	errWrongAccount = errors.New(accountVariable + " does not name the account of the credentials")
	errNoRegion     = errors.New("set AWS_REGION to the region to test in")
	errRootUser     = errors.New("the root user cannot assume roles: use an IAM user or role")
)

// AWS documents no bound for its eventual consistency. Changes usually show within seconds.
const (
	// settleTime is the pause after a write. One fresh read does not prove that the next read is fresh.
	settleTime = 10 * time.Second
	// retryTime is how long a new role may be denied, and how long the cleanup repeats a request.
	retryTime = 2 * time.Minute
)

// account is the AWS account under test, with the user's own credentials.
type account struct {
	config        aws.Config
	id, partition string
	// caBundle is the value of AWS_CA_BUNDLE, which an inspecting proxy requires.
	caBundle string
}

// openAccount refuses unless STS confirms the account in accountVariable.
func openAccount(ctx context.Context) (account, error) {
	id := os.Getenv(accountVariable)
	if id == "" {
		return account{}, errNoAccount
	}
	// Parameter Store allows three writes per second by default, so throttling is expected.
	cfg, err := config.LoadDefaultConfig(ctx, config.WithRetryMaxAttempts(8))
	if err != nil {
		return account{}, fmt.Errorf("loading the AWS configuration: %w", err)
	}
	if cfg.Region == "" {
		return account{}, errNoRegion
	}
	identity, err := sts.NewFromConfig(cfg).GetCallerIdentity(ctx, &sts.GetCallerIdentityInput{})
	if err != nil {
		return account{}, fmt.Errorf("checking the account: %w", err)
	}
	caller, err := arn.Parse(aws.ToString(identity.Arn))
	switch {
	case err != nil:
		return account{}, fmt.Errorf("checking the account: %w", err)
	case aws.ToString(identity.Account) != id:
		return account{}, fmt.Errorf("%w, which belong to %s", errWrongAccount, caller)
	case caller.Resource == "root":
		return account{}, errRootUser
	}
	return account{config: cfg, id: id, partition: caller.Partition, caBundle: os.Getenv("AWS_CA_BUNDLE")}, nil
}

// emulated reports whether AWS_ENDPOINT_URL names an emulator, which shows every change at once.
func (a account) emulated() bool { return a.config.BaseEndpoint != nil }

// settle waits until a write should be visible to every reader.
func (a account) settle() {
	if !a.emulated() {
		time.Sleep(settleTime)
	}
}

// eventually repeats try until try succeeds or retryTime has passed, and returns the last error.
func (a account) eventually(ctx context.Context, try func() error) error {
	return a.within(ctx, retryTime, try)
}

// within is eventually with a different time limit.
func (a account) within(ctx context.Context, limit time.Duration, try func() error) error {
	for deadline := time.Now().Add(limit); ; {
		err := try()
		if err == nil || a.emulated() || time.Now().After(deadline) ||
			wait.Sleep(ctx, 3*time.Second) != nil {
			return err
		}
	}
}
