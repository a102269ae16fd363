package secretsmanagerstore

import (
	"context"
	"errors"
	"slices"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// replace is the compare-and-swap: put under the stage of our own, move AWSCURRENT, clean up,
// read back. Four calls when nothing goes wrong.
func (p *publication) replace(ctx context.Context) error {
	if err := p.ensureKey(ctx); err != nil {
		return notPublished(err)
	}
	stages, err := p.put(ctx)
	switch {
	case err == nil:
	case p.from == "" || errors.Is(err, wireshare.ErrChanged):
		return err
	default: // nothing but the move takes AWSCURRENT from another version
		return notPublished(err)
	}
	// The service gives AWSCURRENT by itself to the first version of a secret. It ignores a put
	// of a version that exists, which then has the stages it had.
	if !slices.Contains(stages, currentStage) {
		err = p.move(ctx)
	}
	if slices.Contains(stages, pendingStage) {
		p.unlabel(ctx, pendingStage, p.version)
	}
	if err != nil {
		return err
	}
	return p.confirm(ctx)
}

// put stores the version and returns its stages.
func (p *publication) put(ctx context.Context) ([]string, error) {
	output, err := p.client.PutSecretValue(ctx, &secretsmanager.PutSecretValueInput{
		SecretId: &p.config.SecretID, SecretString: &p.body,
		ClientRequestToken: &p.version, VersionStages: []string{pendingStage},
	})
	failed := p.requests.Add(p.site, "PutSecretValue", err)
	if failed == nil {
		return output.VersionStages, nil
	}
	found, err := p.settle(ctx, failed)
	if err != nil {
		return nil, err
	}
	// The put may have been carried out although its answer was lost. Go on only if the caller
	// still waits: the move is the step that counts.
	if stages, stored := found.versions[p.version]; stored && ctx.Err() == nil {
		p.requests.Settle(failure.Written)
		return stages, nil
	}
	p.unlabelIfStored(ctx, found)
	return nil, failed
}

// unlabel takes a stage of this package's own from a version. By naming the version it cannot take
// the stage from another writer's. Failing is harmless and not reported: the next publish takes the
// stage along, and a stage that stays changes nothing about what is published.
func (s *Store) unlabel(ctx context.Context, stage, version string) {
	ctx, cancel := awscall.Settling(ctx)
	defer cancel()
	_, _ = s.client.UpdateSecretVersionStage(ctx, &secretsmanager.UpdateSecretVersionStageInput{
		SecretId: &s.config.SecretID, VersionStage: &stage, RemoveFromVersionId: &version,
	})
}

func (p *publication) unlabelIfStored(ctx context.Context, found state) {
	if slices.Contains(found.versions[p.version], pendingStage) {
		p.unlabel(ctx, pendingStage, p.version)
	}
}
