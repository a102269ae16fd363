package memberlist_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// Each test here begins where the obvious step has no effect, and follows the message from there.

func TestAccIgnoredSettings_AreNamedAndWorkOnceUnignored(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ ignored, marker string }{
		{"all", "keys_wo"}, {"all", "allow_replacing_key"}, {"[allow_replacing_key]", "allow_replacing_key"},
	} {
		t.Run(test.ignored+"/"+test.marker, func(t *testing.T) {
			t.Parallel()
			ignore := "lifecycle { ignore_changes = " + test.ignored + " }\n"
			i := newIncident(t, ignore)
			i.env.Remove()
			i.Write("keys.backup", harness.KeyLine("a"))
			line := harness.Pasted(t, i.refusal(ignore), test.marker)
			harness.Wants(t, i.refusal(ignore+line), keyLost, "ignore_changes, including all, hides these settings")
			i.apply(line)
			if restored := stored(t, i.env) == harness.KeyLine("a"); restored != (test.marker == "keys_wo") {
				t.Errorf("restored is %t after an apply of %s", restored, line)
			}
			i.Configure(i.env.Config(ignore))
			i.Plan(harness.Empty)
		})
	}
}

func TestAccOutdatedState_SaysToRequestRotationAgain(t *testing.T) {
	t.Parallel()
	const guide = "If the key does not change"
	manual.Guide(t, "key-rotation").Section(guide).Find("right cluster, and increase `generation` once more")
	for summary, test := range map[string]struct {
		recreates bool
		advice    []string
	}{
		"Key was already rotated": {advice: []string{"If the live key must go", "change rotate_when_changed again"}},
		// A different UID may be a healthy cluster behind a wrong context, so only the guide rotates again.
		"Secret was recreated": {recreates: true, advice: []string{"check the context", "rotation does not happen", guide}},
	} {
		t.Run(summary, func(t *testing.T) {
			t.Parallel()
			i := newIncident(t, rotateAt("1"))
			outdated := i.State()
			i.apply(rotateAt("2") + keysWO("b"))
			if test.recreates {
				i.env.Remove()
				i.env.Put(harness.KeyLine("b"))
			}
			i.Write("terraform.tfstate", outdated)
			harness.Wants(t, i.apply(rotateAt("3")), append([]string{summary}, test.advice...)...)
			i.endsWith("b")
			i.apply(rotateAt("4"))
			if strings.Contains(stored(t, i.env), harness.KeyLine("b")) {
				t.Error("the leaked key has stayed")
			}
			i.Plan(harness.Empty)
		})
	}
}

func TestAccLostTunnel_NamesProxyAndFinishesDestroy(t *testing.T) {
	t.Parallel()
	for _, scheme := range []string{"http", "socks5"} {
		t.Run(scheme, func(t *testing.T) {
			t.Parallel()
			i := newIncident(t, "")
			tunnel := httptest.NewServer(http.NotFoundHandler())
			tunnel.Close()
			proxy := url.URL{Scheme: scheme, Host: tunnel.Listener.Addr().String()}
			i.Configure(strings.Replace(i.env.Config(""), "config_path", fmt.Sprintf("proxy_url = %q, config_path", &proxy), 1))
			output := i.Run(harness.Refused, "destroy", "-auto-approve")
			harness.Wants(t, output, "Check the proxy and its URL", "gone for good")
			i.Run(0, append(strings.Fields(harness.Pasted(t, output, "terraform destroy"))[1:], "-auto-approve")...)
			harness.WantsNot(t, i.State(), "primary_key_fingerprint")
		})
	}
}

// The Secret disappears after the plan during apply, so only the create itself can report the loss.
func TestAccLostDuringAdoption_SaysToRestoreBeforeNextApply(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, e.TestResource(ownContext(e)))
	s.Plan(harness.Changes)
	var reads atomic.Int32
	e.RecordingProxy.Intercept(func(http.ResponseWriter, *http.Request) bool {
		if reads.Add(1) == 2 {
			e.Remove()
		}
		return false
	})
	output := s.ApplySaved(harness.Refused)
	harness.Wants(t, output, "Secret changed since the plan", "Restore the key before you apply again")
	pinned := ownContext(e) + "\n" + harness.Pasted(t, output, "primary_key_fingerprint")
	s.Configure(e.TestResource(pinned))
	s.Write("keys.backup", harness.KeyLine("a"))
	s.Configure(e.TestResource(pinned + harness.Pasted(t, s.Plan(harness.Refused), "keys_wo")))
	s.Apply(0)
	s.Configure(e.TestResource(pinned))
	must(t, e.HoldsKeys("a")(nil))
	s.Plan(harness.Empty)
}
