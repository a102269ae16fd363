package authority_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/zclconf/go-cty/cty"
	ctyjson "github.com/zclconf/go-cty/cty/json"
	"github.com/zclconf/go-cty/cty/msgpack"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	secretVersionType = "aws_secretsmanager_secret_version"
	parameterType     = "aws_ssm_parameter"
	parameterHead     = "name = \"@PREFIX@/node-wire-authority\"\ntype = \"SecureString\"\n"
)

// awsSource is one way to publish an authority with hashicorp/aws. See testdata/aws/README.md.
type awsSource struct{ name, resourceType, arguments string }

var awsSources = []awsSource{
	{"secret_by_name", secretVersionType, `secret_id = "@NAME@"
		secret_string = "@DOCUMENT@"`},
	{"secret_by_arn", secretVersionType, `secret_id = "@ARN@"
		secret_string = "@DOCUMENT@"`},
	{"secret_write_only", secretVersionType, `secret_id = "@NAME@"
		secret_string_wo = "@DOCUMENT@"
		secret_string_wo_version = 1`},
	{"parameter", parameterType, parameterHead + `value = "@DOCUMENT@"`},
	{"parameter_write_only", parameterType, parameterHead + `value_wo = "@DOCUMENT@"
		value_wo_version = 1`},
}

// awsSourcesNamed is for tests that need only each store once, with and without a document in state.
func awsSourcesNamed(names ...string) []awsSource {
	return slices.DeleteFunc(slices.Clone(awsSources), func(a awsSource) bool { return !slices.Contains(names, a.name) })
}

func (a awsSource) writeOnly() bool { return strings.HasSuffix(a.name, "_write_only") }

func (a awsSource) fixture() string { return filepath.Join("testdata", "aws", a.name+".json") }

// awsMove is a source, its store, and a host that holds the source's authority.
type awsMove struct {
	awsSource
	cloud                           *harness.Cloud
	store                           harness.Place
	dir, fingerprint, document, arn string
}

// newAWSMove publishes nothing. A secret exists without a version, as aws_secretsmanager_secret
// leaves it.
func newAWSMove(t *testing.T, source awsSource) awsMove {
	t.Helper()
	c := harness.NewCloud(t)
	m := awsMove{awsSource: source, cloud: c, store: c.Parameter()}
	m.dir, m.fingerprint = c.Publisher()
	m.document = c.DocumentOf(m.dir)
	idFile := filepath.Join(m.dir, "deployment-id")
	if err := os.WriteFile(idFile, []byte(wirecerttest.Deployment+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if source.resourceType == secretVersionType {
		c.Empty()
		m.store, m.arn = c.Secret(), *c.Described().ARN
	}
	return m
}

type placeholder struct{ name, value string }

// placeholders is ordered so that a value comes before any shorter value that it contains.
func (m awsMove) placeholders() []placeholder {
	return []placeholder{
		{`"@DOCUMENT@"`, fmt.Sprintf("%q", m.document)},
		{"@ARN@", m.arn}, {"@PREFIX@", m.cloud.Prefix}, {"@NAME@", m.cloud.Name},
	}
}

func (m awsMove) fill(text string) string {
	for _, p := range m.placeholders() {
		text = strings.ReplaceAll(text, p.name, p.value)
	}
	return text
}

// publish stores the document as the source resource would.
func (m awsMove) publish() {
	if m.resourceType == secretVersionType {
		m.cloud.Put(m.document, "AWSCURRENT")
	} else {
		m.cloud.PutParameter(m.document)
	}
}

// moveCaptured passes the captured state to MoveResourceState.
func (m awsMove) moveCaptured(t *testing.T) *tfprotov6.MoveResourceStateResponse {
	t.Helper()
	captured, err := os.ReadFile(m.fixture())
	if err != nil {
		t.Fatal(err)
	}
	resp, _ := harness.NewProtocol(t, "").Move(
		fromAWS, m.resourceType, authorityResource, m.fill(string(captured)))
	return resp
}

// movedSession starts from the result of moveCaptured. The CLI cannot make that call itself,
// because a moved block needs the source's provider installed.
func (m awsMove) movedSession(t *testing.T, dir string) *harness.Session {
	t.Helper()
	p, resp := harness.NewProtocol(t, ""), m.moveCaptured(t)
	p.RequireNoErrors(resp.Diagnostics)
	typeJSON, err := json.Marshal(p.StateType(authorityResource))
	if err != nil {
		t.Fatal(err)
	}
	var stateType cty.Type
	if err := json.Unmarshal(typeJSON, &stateType); err != nil {
		t.Fatal(err)
	}
	value, err := msgpack.Unmarshal(resp.TargetState.MsgPack, stateType)
	if err != nil {
		t.Fatal(err)
	}
	attributes, err := ctyjson.Marshal(value, stateType)
	if err != nil {
		t.Fatal(err)
	}
	registry := "registry.terraform.io"
	if acctest.UnderOpenTofu() {
		registry = "registry.opentofu.org"
	}
	s := harness.Traced(t, m.cloud.Provider("")+m.cloud.Authority(m.store, dir, ""))
	s.Write("terraform.tfstate", fmt.Sprintf(`{
  "version": 4, "serial": 1, "lineage": "moved",
  "resources": [{
    "mode": "managed", "type": "billet_wire_authority", "name": "test",
    "provider": "provider[\"%s/billetdev/billet\"]",
    "instances": [{"attributes": %s, "private": %q}]
  }]
}`, registry, attributes, base64.StdEncoding.EncodeToString(resp.TargetPrivate)))
	return s
}

// untouched returns a check that neither the host nor the store was written. The check leaves out
// the host's lock file, which every apply takes.
func (m awsMove) untouched(t *testing.T) func() {
	t.Helper()
	host := harness.Untouched(t, filepath.Join(m.dir, "ca"), filepath.Join(m.dir, "authority-created"))
	m.cloud.Proxy.Forget()
	return func() {
		t.Helper()
		host()
		m.cloud.WroteNothing(m.store)
		if m.cloud.PublishedDocument(m.store) != m.document || m.cloud.Versions(m.store) != 1 {
			t.Errorf("%s: the move changed the store", m.name)
		}
	}
}

func (m awsMove) checkState(t *testing.T, s *harness.Session, address string) {
	t.Helper()
	got := s.Attributes(address)
	for name, want := range map[string]string{
		"state_dir": m.dir, "outcome": "already_held", "fingerprint": m.fingerprint,
		"local_fingerprint": m.fingerprint, "published_fingerprint": m.fingerprint,
	} {
		if got[name] != want {
			t.Errorf("%s.%s is %v, want %s", address, name, got[name], want)
		}
	}
}

// privateKeys leaves out the credentials, which are in the configuration.
func (m awsMove) privateKeys(t *testing.T) [][]byte { return canaries(t, m.document)[2:] }
