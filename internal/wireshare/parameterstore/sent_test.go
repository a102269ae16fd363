package parameterstore

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func first(a *wirecert.Authority, _ []byte) *wirecert.Authority { return a }

// W7
func TestAFailedPublishTellsWhatBecameOfItsWrites(t *testing.T) {
	for name, test := range map[string]struct {
		faults []moto.Fault
		want   sent.State
	}{
		"denied":            {[]moto.Fault{moto.Deny("PutParameter")}, sent.Refused},
		"throttled":         {[]moto.Fault{moto.Throttle("PutParameter", 0)}, sent.Refused},
		"lost":              {[]moto.Fault{moto.LoseRequest("PutParameter", 0)}, sent.Unknown},
		"5xx":               {[]moto.Fault{moto.Unavailable("PutParameter", 0)}, sent.Unknown},
		"unreadable before": {[]moto.Fault{moto.Deny("GetParameter")}, sent.Nothing},
		"never shown":       {[]moto.Fault{moto.NotFound("GetParameter", 0)}, sent.Written},
	} {
		b := newBench(t)
		b.Proxy.Inject(test.faults...)
		settings := wireshare.Settings{}
		dir, held := t.TempDir(), first(authority(t, wirecerttest.Options{}, nil))
		if err := wirecerttest.Write(dir, held.Files()); err != nil {
			t.Fatal(err)
		}
		res, err := wireshare.NewEngine(b.store(), dir, wirecerttest.Deployment).Apply(t.Context(),
			wireshare.Request{Settings: settings})
		if err == nil || sent.Of(err).State() != test.want || res.Sent.State() != test.want {
			t.Errorf("%s: %s and %s, %v", name, sent.Of(err).State(), res.Sent.State(), err)
		}
	}
}

// A refusal is not the whole story where an attempt before it got no answer.
func TestARefusalAfterALostAnswerTellsOfBoth(t *testing.T) {
	b := newBench(t)
	store := b.store()
	read := publish(t, store, document("A"))
	b.Proxy.Inject(moto.LoseRequest("PutParameter", 1), moto.Deny("PutParameter"))
	err := store.SwapAuthority(t.Context(), document("B"), read)
	if err == nil || sent.Of(err).State() != sent.Unknown ||
		!strings.Contains(err.Error(), "AccessDeniedException") ||
		!strings.Contains(err.Error(), "the previous attempt got no response: ") {
		t.Error(err)
	}
}
