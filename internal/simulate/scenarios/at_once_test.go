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

// roundTrip is a transport with something in its way.
type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// through is a core whose provider sends its requests so.
func through(transport roundTrip) *terraform.Core {
	return &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(string) (string, bool) { return "", false }, Transport: transport,
	})}
}

// atEnd calls done once a body was read.
type atEnd struct {
	io.ReadCloser
	done func()
}

func (b *atEnd) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err == io.EOF && b.done != nil {
		b.done()
		b.done = nil
	}
	return n, err
}

// A provider that crashes takes with it what Terraform has not heard of yet.
func TestAnInterruptAfterTheLastAnswerOfSTSIsNoCrash(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	w.core = through(func(r *http.Request) (*http.Response, error) {
		response, err := w.net.RoundTrip(r)
		if err == nil {
			response.Body = &atEnd{response.Body, func() { cancel(); time.Sleep(50 * time.Millisecond) }}
		}
		return response, err
	})
	config := w.with(terraform.Config{Resources: []terraform.Resource{authorityIn("secrets_manager", "secret_id", "fleet")(w.root)}})
	if _, said := w.core.Plan(ctx, config, terraform.State{}, terraform.Options{}); !strings.Contains(said.String(), "interrupted") {
		t.Error(said)
	}
}

// The destroy has deleted the parameter, its answer is lost, and another host publishes at once.
func TestADeletionThatIsSentAgainDeletesNothingThatCameSince(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	leaving := authorityIn("ssm_parameter", "prefix", "/fleet")(w.root)
	coming := authorityIn("ssm_parameter", "prefix", "/fleet")(filepath.Join(w.root, "other"))
	state := w.applied(terraform.Config{Resources: []terraform.Resource{leaving}})
	published := func() string {
		document, _ := w.account.Value(awssim.SSM, "eu-west-1", "/fleet/node-wire-authority")
		return document
	}
	theirs := ""
	core := through(func(r *http.Request) (*http.Response, error) {
		response, err := w.net.RoundTrip(r)
		if err != nil || theirs != "" || !strings.HasSuffix(r.Header.Get("X-Amz-Target"), ".DeleteParameter") {
			return response, err
		}
		w.applied(terraform.Config{Resources: []terraform.Resource{coming}})
		theirs = published()
		_ = response.Body.Close()
		return nil, io.ErrUnexpectedEOF
	})
	_, said := core.Run(t.Context(), w.with(terraform.Config{}), state, terraform.Options{})
	w.well(said)
	if theirs == "" || published() != theirs {
		t.Error("what the other host has published is gone")
	}
}

// amid carries the destroy of an apply out between the plan of a create and the create itself, as
// Terraform may, which walks both at once.
type amid struct {
	tfprotov6.ProviderServer
	*walked
}

type walked struct {
	end      *tfprotov6.ApplyResourceChangeRequest
	answer   *tfprotov6.ApplyResourceChangeResponse
	applying bool
}

func isNothing(v *tfprotov6.DynamicValue) bool { return string(v.MsgPack) == "\xc0" }

func (a amid) PlanResourceChange(
	ctx context.Context, q *tfprotov6.PlanResourceChangeRequest,
) (*tfprotov6.PlanResourceChangeResponse, error) {
	r, err := a.ProviderServer.PlanResourceChange(ctx, q)
	if err != nil {
		return r, err
	}
	if isNothing(q.ProposedNewState) {
		a.end = &tfprotov6.ApplyResourceChangeRequest{TypeName: q.TypeName, PriorState: q.PriorState,
			PlannedState: q.ProposedNewState, Config: q.Config, PlannedPrivate: r.PlannedPrivate}
	} else if a.applying && isNothing(q.PriorState) && a.answer == nil {
		a.answer, err = a.ProviderServer.ApplyResourceChange(ctx, a.end)
	}
	return r, err
}

func (a amid) ApplyResourceChange(
	ctx context.Context, q *tfprotov6.ApplyResourceChangeRequest,
) (*tfprotov6.ApplyResourceChangeResponse, error) {
	if isNothing(q.PlannedState) && a.answer != nil {
		return a.answer, nil
	}
	return a.ProviderServer.ApplyResourceChange(ctx, q)
}

// As TestARenameWhileTheClusterIsNotKnownMakesNoNewKeyWithoutAWord, with both halves at once.
func TestARenameWhoseHalvesAreWalkedAtOnceMakesNoNewKey(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	both, serve := &walked{}, w.core.NewProvider
	w.core.NewProvider = func() tfprotov6.ProviderServer { return amid{serve(), both} }
	w.core.Pick = orders["first"]
	empty := w.cluster.Snapshot()
	secret := terraform.Resource{Address: "billet_memberlist_secret.old", Type: "billet_memberlist_secret"}
	state := w.applied(terraform.Config{Resources: []terraform.Resource{secret}})
	w.cluster.Restore(empty)
	secret.Address = "billet_memberlist_secret.renamed"
	config := w.with(terraform.Config{Resources: []terraform.Resource{secret}})
	config.Providers[""]["kubernetes"].(map[string]any)["host"] = terraform.Unknown{Value: "https://cluster.test"}
	plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{})
	w.well(said)
	both.applying = true
	_, said = w.core.Apply(t.Context(), plan, state)
	if both.answer == nil {
		t.Fatal("the halves were walked one after the other")
	}
	if !said.HasErrors() || w.cluster.Secret("kube-system", keys.DefaultName) != nil {
		t.Errorf("a new key is in the place of the accepted one: %s", said)
	}
}
