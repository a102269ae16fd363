package scenarios_test

import (
	"context"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// roundTrip adapts a function to http.RoundTripper.
type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// coreWithTransport returns a Terraform core whose provider sends its requests through transport.
func coreWithTransport(transport roundTrip) *terraform.Core {
	return &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(string) (string, bool) { return "", false }, Transport: transport,
	})}
}

// eofHook calls done once the body has been read to its end.
type eofHook struct {
	io.ReadCloser
	done func()
}

func (b *eofHook) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err == io.EOF && b.done != nil {
		b.done()
		b.done = nil
	}
	return n, err
}

// A provider crash would lose every result that Terraform has not received yet.
func TestAuthority_InterruptAfterSTSResponseDoesNotCrash(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	env.core = coreWithTransport(func(r *http.Request) (*http.Response, error) {
		response, err := env.net.RoundTrip(r)
		if err == nil {
			response.Body = &eofHook{response.Body, func() { cancel(); time.Sleep(50 * time.Millisecond) }}
		}
		return response, err
	})
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{authorityIn("secrets_manager", "secret_id", "fleet")(env.root)}})
	if _, diags := env.core.Plan(ctx, config, terraform.State{}, terraform.Options{}); !strings.Contains(diags.String(), "interrupted") {
		t.Error(diags)
	}
}

// The destroy deletes the parameter, the response is lost, and another host publishes immediately.
func TestAuthority_RetriedDeleteKeepsNewlyPublishedParameter(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	leaving := authorityIn("ssm_parameter", "prefix", "/fleet")(env.root)
	coming := authorityIn("ssm_parameter", "prefix", "/fleet")(filepath.Join(env.root, "other"))
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{leaving}})
	published := func() string {
		document, _ := env.account.Value(awssim.SSM, "eu-west-1", "/fleet/node-wire-authority")
		return document
	}
	theirs := ""
	core := coreWithTransport(func(r *http.Request) (*http.Response, error) {
		response, err := env.net.RoundTrip(r)
		if err != nil || theirs != "" || !strings.HasSuffix(r.Header.Get("X-Amz-Target"), ".DeleteParameter") {
			return response, err
		}
		env.mustCreate(terraform.Config{Resources: []terraform.Resource{coming}})
		theirs = published()
		_ = response.Body.Close()
		return nil, io.ErrUnexpectedEOF
	})
	_, diags := core.Run(t.Context(), env.withProvider(terraform.Config{}), state, terraform.Options{})
	env.requireNoErrors(diags)
	if theirs == "" || published() != theirs {
		t.Error("what the other host has published is gone")
	}
}

// interleavingServer runs an apply's destroy between the final plan of a create and the create
// itself. Terraform may use that order, because it processes both instances concurrently.
type interleavingServer struct {
	tfprotov6.ProviderServer
	*interleaving
}

type interleaving struct {
	destroyRequest  *tfprotov6.ApplyResourceChangeRequest
	destroyResponse *tfprotov6.ApplyResourceChangeResponse
	applying        bool
}

func isNull(v *tfprotov6.DynamicValue) bool { return string(v.MsgPack) == "\xc0" }

func (a interleavingServer) PlanResourceChange(
	ctx context.Context, q *tfprotov6.PlanResourceChangeRequest,
) (*tfprotov6.PlanResourceChangeResponse, error) {
	r, err := a.ProviderServer.PlanResourceChange(ctx, q)
	if err != nil {
		return r, err
	}
	if isNull(q.ProposedNewState) {
		a.destroyRequest = &tfprotov6.ApplyResourceChangeRequest{TypeName: q.TypeName, PriorState: q.PriorState,
			PlannedState: q.ProposedNewState, Config: q.Config, PlannedPrivate: r.PlannedPrivate}
	} else if a.applying && isNull(q.PriorState) && a.destroyResponse == nil {
		a.destroyResponse, err = a.ProviderServer.ApplyResourceChange(ctx, a.destroyRequest)
	}
	return r, err
}

func (a interleavingServer) ApplyResourceChange(
	ctx context.Context, q *tfprotov6.ApplyResourceChangeRequest,
) (*tfprotov6.ApplyResourceChangeResponse, error) {
	if isNull(q.PlannedState) && a.destroyResponse != nil {
		return a.destroyResponse, nil
	}
	return a.ProviderServer.ApplyResourceChange(ctx, q)
}

// Like TestSecret_RenameWithUnknownClusterReportsReplacedKey, but with the destroy and the create
// interleaved.
func TestSecret_InterleavedRenameGeneratesNoKey(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	both, serve := &interleaving{}, env.core.NewProvider
	env.core.NewProvider = func() tfprotov6.ProviderServer { return interleavingServer{serve(), both} }
	env.core.Pick = orders["first"]
	empty := env.cluster.Snapshot()
	secret := terraform.Resource{Address: "billet_memberlist_secret.old", Type: "billet_memberlist_secret"}
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{secret}})
	env.cluster.Restore(empty)
	secret.Address = "billet_memberlist_secret.renamed"
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{secret}})
	config.Providers[""]["kubernetes"].(map[string]any)["host"] = terraform.Unknown{Value: "https://cluster.test"}
	plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	both.applying = true
	_, diags = env.core.Apply(t.Context(), plan, state)
	if both.destroyResponse == nil {
		t.Fatal("the halves were walked one after the other")
	}
	if !diags.HasError("Key in state would be regenerated", "Memberlist Secret is missing") || env.cluster.Secret("kube-system", keys.DefaultName) != nil {
		t.Errorf("a new key is in the place of the accepted one: %s", diags)
	}
}
