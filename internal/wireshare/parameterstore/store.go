// Package parameterstore publishes to one parameter of the AWS Systems Manager Parameter Store:
// PREFIX/node-wire-authority, the parameter that billet itself reads and writes when its identity
// backend is aws-ssm, so both can share it.
//
// The service has no conditional overwrite. The first publish is safe (Overwrite=false). A later
// publish compares the version just before and just after the write. A writer in between is
// overwritten, which is reported as an error and never retried. Secrets Manager is the better store
// if two hosts publish.
//
// The tier is always Intelligent-Tiering, so the service upgrades the parameter in place when the
// document outgrows 4,096 bytes. The parameter is never downgraded or recreated.
package parameterstore

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/wait"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// SizeLimit is the largest document in bytes, which is the limit of the Advanced tier.
const SizeLimit = 8_192

// API is the part of *ssm.Client that the store uses.
type API interface {
	ssm.DescribeParametersAPIClient
	GetParameter(context.Context, *ssm.GetParameterInput,
		...func(*ssm.Options)) (*ssm.GetParameterOutput, error)
	PutParameter(context.Context, *ssm.PutParameterInput,
		...func(*ssm.Options)) (*ssm.PutParameterOutput, error)
	DeleteParameter(context.Context, *ssm.DeleteParameterInput,
		...func(*ssm.Options)) (*ssm.DeleteParameterOutput, error)
	ListTagsForResource(context.Context, *ssm.ListTagsForResourceInput,
		...func(*ssm.Options)) (*ssm.ListTagsForResourceOutput, error)
	AddTagsToResource(context.Context, *ssm.AddTagsToResourceInput,
		...func(*ssm.Options)) (*ssm.AddTagsToResourceOutput, error)
	RemoveTagsFromResource(context.Context, *ssm.RemoveTagsFromResourceInput,
		...func(*ssm.Options)) (*ssm.RemoveTagsFromResourceOutput, error)
}

// Store implements wireshare.Store with one parameter. A Version combines the version number and
// the modification time, because a recreated parameter numbers its versions from 1 again.
type Store struct {
	client API
	config Config
	name   string
	site   awscall.Site
	// sleep waits between reads. Tests replace it.
	sleep func(context.Context, time.Duration) error

	// lastRead is the current version as of the last read.
	lastRead atomic.Pointer[parameter]
	// published is the last publication that may have written a version.
	published atomic.Pointer[publication]
	// created records that this store has created the parameter, and so has tagged it.
	created atomic.Bool
}

var (
	_ awssettings.Store       = (*Store)(nil)
	_ wireshare.VersionKeeper = (*Store)(nil)
)

// New returns the store without contacting AWS. If config is invalid, every operation returns that
// error.
func New(client API, config Config) *Store {
	return &Store{
		client: client, config: config, name: config.Name(), sleep: wait.Sleep,
		site: awscall.Site{Subject: subject(config), Needs: permissions, All: allPermissions},
	}
}

// ReadAuthority returns the document and its Version, in one call.
func (s *Store) ReadAuthority(ctx context.Context) ([]byte, wireshare.Version, error) {
	if err := s.config.Validate(); err != nil {
		return nil, "", err
	}
	found, err := s.get(ctx, 0)
	if err != nil {
		return nil, "", err
	}
	if found == nil {
		return nil, "", wireshare.ErrNoAuthority
	}
	return []byte(found.body), found.version(), nil
}

// parameter is one version of the parameter.
type parameter struct {
	body     string
	number   int64
	modified int64 // microseconds since 1970
}

func (p *parameter) version() wireshare.Version {
	if p == nil {
		return ""
	}
	return wireshare.Version(fmt.Sprintf("%d@%d", p.number, p.modified))
}

// VersionID implements wireshare.VersionKeeper, and returns the version's number.
func (s *Store) VersionID(read wireshare.Version) string {
	number, _, _ := strings.Cut(string(read), "@")
	return number
}

// get reads the version with that number, or the current version if number is 0. It returns nil
// only if the service reports that the parameter or the version does not exist.
func (s *Store) get(ctx context.Context, number int64) (*parameter, error) {
	name := s.name
	if number != 0 {
		name += ":" + strconv.FormatInt(number, 10)
	}
	decrypt := true
	output, err := s.client.GetParameter(ctx, &ssm.GetParameterInput{
		Name: &name, WithDecryption: &decrypt,
	})
	if code := awscall.Code(err); code == codeNotFound || number != 0 && code == codeVersionNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, s.site.Fail("GetParameter", err)
	}
	found := output.Parameter
	switch {
	case found == nil || found.Value == nil || found.Version < 1 ||
		!strings.EqualFold(aws.ToString(found.Name), s.name):
		return nil, fmt.Errorf("GetParameter on %s: the response does not describe this parameter",
			s.site.Subject)
	case found.Type != types.ParameterTypeSecureString:
		return nil, &TypeError{Subject: s.site.Subject, Type: string(found.Type)}
	}
	read := &parameter{body: *found.Value, number: found.Version}
	if found.LastModifiedDate != nil {
		read.modified = found.LastModifiedDate.UnixMicro()
	}
	if number != 0 {
		return read, nil
	}
	// Keep the earlier result if this read is stale, because an older version would look like another
	// writer's change.
	if last := s.lastRead.Load(); last != nil && read.number < last.number && read.modified < last.modified {
		return last, nil
	}
	s.lastRead.Store(read)
	return read, nil
}

// CheckPublish reports, for a plan, why a document of size bytes could not be published. It sends
// no request, because only the size and the configuration can be checked without writing.
func (s *Store) CheckPublish(_ context.Context, size int) error {
	if err := s.config.Validate(); err != nil {
		return err
	}
	return awscall.CheckSize(s.site.Subject, size, SizeLimit, "No Parameter Store tier is larger. "+
		"Switch all hosts to Secrets Manager (store.secrets_manager), which allows 65,536 bytes")
}
