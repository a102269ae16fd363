package parameterstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// DefaultKey is the key that the service uses for a new parameter that names no key.
const DefaultKey = "alias/aws/ssm"

// largestPage is the most that DescribeParameters lists at once. The default page is smaller, and the
// service limits the rate of this call.
const largestPage = 50

var errNotListed = errors.New("the parameter's current version is not listed yet. " + awscall.LagAdvice)

// AllowKeyChange does nothing, because every publish uses the configured key.
func (s *Store) AllowKeyChange() {}

// KeyVersion implements awssettings.Store.
func (s *Store) KeyVersion() wireshare.Version { return s.lastRead.Load().version() }

// Preview implements awssettings.Store. It looks up the key only if a publish would do so.
func (s *Store) Preview(ctx context.Context, intent awssettings.Intent) awssettings.Preview {
	p := &publication{Store: s, keyID: s.config.KMSKeyID}
	if !intent.Publishes() || intent == awssettings.Overwrite && (p.keepKey(ctx) != nil || p.keyLookupDenied) {
		return awssettings.Preview{}
	}
	return awssettings.Preview{Key: cmp.Or(p.keyID, DefaultKey)}
}

// CheckKey implements awssettings.Store. It sends no request if no key is configured, or if this
// store has just published.
func (s *Store) CheckKey(ctx context.Context) error {
	configured, published := s.config.KMSKeyID, s.published.Load()
	switch {
	case published != nil && published.keyLookupDenied:
		return awssettings.ErrDefaultKeyUsed
	case published != nil, configured == "":
		return nil
	}
	found, err := s.describe(ctx)
	if err != nil {
		return err
	}
	if read := s.lastRead.Load(); read != nil && found.Version != 0 && found.Version < read.number {
		return s.site.Fail("DescribeParameters", errNotListed) // the key may be that of an earlier version
	}
	actual := cmp.Or(aws.ToString(found.KeyId), DefaultKey)
	comparison := awssettings.CompareKeys(configured, actual, DefaultKey)
	switch {
	case comparison == awssettings.SameKey:
		return nil
	case awssettings.IsCustomerAlias(configured) && awssettings.IsCustomerAlias(actual):
		// A version keeps the key that its alias selected at the time, which may be the configured key.
		comparison = awssettings.IncomparableKey
	}
	return &awssettings.KeyError{Subject: s.site.Subject, Configured: configured, Actual: actual,
		Comparison: comparison, Command: s.rewriteCommand()}
}

// rewriteCommand writes the current value again under the configured key. The command prints no
// value, and writes nothing if the read fails.
func (s *Store) rewriteCommand() string {
	get := awscall.Command(s.config.Region, "ssm", "get-parameter", "--name", s.name,
		"--with-decryption", "--query", "Parameter.Value", "--output", "text")
	put := awscall.Command(s.config.Region, "ssm", "put-parameter", "--name", s.name,
		"--type", "SecureString", "--tier", "Intelligent-Tiering", "--overwrite",
		"--key-id", s.config.KMSKeyID, "--value", "file:///dev/stdin")
	return fmt.Sprintf(`(value=$(%s) && printf %%s "$value" | %s)`, get, put)
}

// keepKey selects the parameter's present KMS key, unless a key is configured. The service may not
// carry a key over to the next version. A denial is no error, because the released policy lacks
// ssm:DescribeParameters. Any other failure stops the publish, which could otherwise change who can
// read the private keys.
func (p *publication) keepKey(ctx context.Context) error {
	if p.keyID != "" {
		return nil
	}
	found, err := p.describe(ctx)
	// The list must show exactly the version that was read. A higher version may belong to a deleted
	// parameter of the same name, because a recreated parameter starts again at version 1.
	if read := p.lastRead.Load(); read != nil && found.Version != 0 && found.Version != read.number {
		err = p.site.Fail("DescribeParameters", errNotListed)
	}
	switch key := aws.ToString(found.KeyId); {
	case awscall.IsDenied(err):
		p.keyLookupDenied = true
	case err != nil:
		return &failure.Error{Cause: failure.CauseOf(err), Outcome: failure.NotSent, Err: fmt.Errorf(
			"could not look up the KMS key: %w. To skip the lookup, name the key with kms_key_id in "+
				"Terraform or --kms-key-id for a host command", err)}
	case key != DefaultKey:
		p.keyID = key
	}
	return nil
}

// describe follows the pages, because the service may return empty pages before a match.
func (s *Store) describe(ctx context.Context) (types.ParameterMetadata, error) {
	pages := ssm.NewDescribeParametersPaginator(s.client, &ssm.DescribeParametersInput{
		MaxResults: aws.Int32(largestPage),
		ParameterFilters: []types.ParameterStringFilter{
			{Key: aws.String("Name"), Option: aws.String("Equals"), Values: []string{s.name}},
		},
	}, func(o *ssm.DescribeParametersPaginatorOptions) { o.StopOnDuplicateToken = true })
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return types.ParameterMetadata{}, s.site.Fail("DescribeParameters", err)
		}
		for _, found := range page.Parameters {
			if aws.ToString(found.Name) == s.name {
				return found, nil
			}
		}
	}
	return types.ParameterMetadata{}, s.site.Fail("DescribeParameters", errNotListed)
}
