package awsclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

var errNoRegion = errors.New("no region is configured")

// regionSource supplies the region when the settings, the environment and the profile name none.
type regionSource func(context.Context, *imds.Client) (string, error)

// OpenFor opens the account for a store. If no region is configured, OpenFor uses storeRegion, for
// STS too. If storeRegion is empty as well, OpenFor asks the EC2 instance metadata service.
func (l *Lazy) OpenFor(ctx context.Context, storeRegion string) (*Account, error) {
	account, err := l.Open(ctx)
	if errors.Is(err, errNoRegion) {
		account, err = l.withFallback(storeRegion).Open(ctx)
	}
	if account != nil && account.regionErr != nil && storeRegion == "" {
		return nil, account.regionErr
	}
	_, invalid := errors.AsType[*setting.Error](err)
	_, noIdentity := errors.AsType[*CredentialsError](err)
	if l.settings.Note != "" && (invalid || noIdentity) {
		err = fmt.Errorf("%w. %s", err, l.settings.Note)
	}
	return account, err
}

func (l *Lazy) withFallback(storeRegion string) *Lazy {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byStoreRegion[storeRegion] == nil {
		fallback := NewLazy(l.settings, l.process)
		fallback.region = instanceRegion
		if storeRegion != "" {
			fallback.region = func(context.Context, *imds.Client) (string, error) {
				return storeRegion, nil
			}
		}
		l.byStoreRegion[storeRegion] = fallback
	}
	return l.byStoreRegion[storeRegion]
}

func instanceRegion(ctx context.Context, metadata *imds.Client) (string, error) {
	output, err := metadata.GetRegion(ctx, nil)
	if err == nil && IsRegion(output.Region) {
		return output.Region, nil
	}
	missing := &setting.Error{Attribute: "region", Cause: err,
		Problem: "no region is configured or available from EC2 instance metadata", Remedy: regionRemedy}
	if token, ok := errors.AsType[*metadataTokenError](err); ok {
		missing.Remedy += ". Also, " + token.Error()
	}
	return "", missing
}
