package secretsmanagerstore

import (
	"context"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// publishFirst publishes to a missing or empty secret. CreateSecret with a value is safe against a
// concurrent writer, because the service lets only one writer create the name.
func (p *publication) publishFirst(ctx context.Context) error {
	found, err := p.cachedState(ctx)
	switch {
	case err != nil:
		return err
	case found.refusal() != nil:
		return found.refusal()
	case found.current == p.version:
		return p.confirm(ctx)
	case found.current != "":
		return p.lostRace(found.current)
	case found.exists:
		return p.replace(ctx)
	case isARN(p.config.SecretID):
		return &AbsentError{Subject: p.site.Subject}
	}
	createdEmpty, err := p.create(ctx)
	switch {
	case err != nil:
		return err
	case createdEmpty:
		return p.replace(ctx)
	}
	return p.confirm(ctx)
}

// create creates the secret with the value. createdEmpty means that someone else has just created
// the secret without a value.
func (p *publication) create(ctx context.Context) (createdEmpty bool, err error) {
	input := &secretsmanager.CreateSecretInput{
		Name: &p.config.SecretID, SecretString: &p.body, ClientRequestToken: &p.version,
	}
	if p.config.KMSKeyID != "" {
		input.KmsKeyId = &p.config.KMSKeyID
	}
	if p.config.Description != "" {
		input.Description = &p.config.Description
	}
	input.Tags = tagList(p.config.tags())
	for _, delay := range append(awscall.Delays(), -1) {
		_, err = p.client.CreateSecret(ctx, input)
		if awscall.Code(err) != codeInvalidRequest || awscall.RejectsTags(err) || delay < 0 {
			break
		}
		if found, readErr := p.describe(ctx); readErr != nil || found.exists {
			break
		}
		// The secret was deleted without a recovery window, so its name will be free shortly.
		if p.sleep(ctx, delay) != nil {
			break
		}
	}
	failed := p.requests.Add(p.site, "CreateSecret", err)
	if failed == nil {
		p.created.Store(true)
		return false, nil
	}
	found, err := p.readBack(ctx, failed)
	switch {
	case err != nil:
		return false, err
	case found.current == p.version:
		return false, nil
	case found.exists && awscall.Code(failed) == codeExists && ctx.Err() == nil:
		return true, nil
	case awscall.IsStoreDenied(failed) && len(input.Tags) == 0:
		return false, fmt.Errorf("%w. If a policy requires tags at creation, set tags in Terraform.\n\n%s",
			failed, p.howToCreateEmpty())
	}
	return false, failed
}

// howToCreateEmpty is the remedy for a role that may fill the secret but not create it. The printed
// command fails if the secret exists.
func (s *Store) howToCreateEmpty() string {
	command := []string{"secretsmanager", "create-secret", "--name", s.config.SecretID}
	if s.config.KMSKeyID != "" {
		command = append(command, "--kms-key-id", s.config.KMSKeyID)
	}
	return awscall.CheckLocation + ". If the secret is new, " + awscall.LagAdvice +
		". If this role must not create secrets, add any missing --kms-key-id and --tags, run this " +
		"with other credentials, and try again:" + paste.Block(awscall.Command(s.config.Region, command...))
}
