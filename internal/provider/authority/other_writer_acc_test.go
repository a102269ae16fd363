//go:build linux

package authority_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

const stagingID = "9b1f64c0d27e48a5b3c8e07f5a6d12e4"

// production is a deployment whose controller has published, and whose guarded resource is applied.
type production struct {
	*harness.Cloud
	t       *testing.T
	session *harness.Session
	place   harness.Place
	// store is the value of --store.
	store, controller, fingerprint string
}

func newProduction(t *testing.T, kind string) production {
	c := harness.NewCloud(t)
	p := production{Cloud: c, t: t, place: harness.Place{Kind: kind, Object: c.Object()}, store: kind + "=" + c.Store}
	switch kind {
	case harness.InSecretsManager:
		p.place, p.store = c.Secret(), kind+"="+c.Name
	case harness.InParameterStore:
		p.place, p.store = c.Parameter(), kind+"="+c.Prefix
	}
	p.controller = c.Host()
	p.fingerprint = c.Mint(p.controller, wirecerttest.Options{})
	p.onHost(p.controller, "publish")
	p.onHost(p.controller, "adopt") // writes deployment-id
	p.session = harness.NewSession(t, p.config(""))
	p.session.Apply(0)
	return p
}

func (p production) config(arguments string) string {
	return storeOnlyIn(p.Cloud, p.place, arguments+fmt.Sprintf(`
mint_if_absent = false
lifecycle {
  postcondition {
    condition     = self.fingerprint == %q
    error_message = "A different authority."
  }
}`, p.fingerprint))
}

// onHost returns a host command's output, followed by its exit status.
func (p production) onHost(dir string, arguments ...string) string {
	return runPasted(p.t, p.Proxy.URL, "terraform-provider-billet "+paste.Command(append(arguments,
		"--deployment", wirecerttest.Deployment, "--state-dir", dir, "--store", p.store)...)+"; echo status $?")
}

func (p production) overwrite(value string) {
	if p.place.Kind == "file" {
		prepare(p.t, os.WriteFile(p.Store, []byte(value), 0o600))
	} else {
		overwrite(p.t, p.Cloud, p.place, value)
	}
}

func (p production) restore(consent ...string) string {
	return p.onHost(p.controller, append([]string{"restore", "--fingerprint", p.fingerprint, "--previous", "none"}, consent...)...)
}

func mintStaging(t *testing.T) (*wirecert.Authority, []byte) {
	staging, err := wirecert.Mint(stagingID, time.Now())
	prepare(t, err)
	document, err := wireshare.EncodeDocument(staging, stagingID, time.Now())
	prepare(t, err)
	return staging, document
}

func TestAccOtherDeployment_IsNamedAndTheGuideRestoresTheStore(t *testing.T) {
	t.Parallel()
	staging, document := mintStaging(t)
	stagingHost := t.TempDir()
	prepare(t, wirecert.NewWriter(stagingHost, stagingID).Install(staging))

	for _, kind := range []string{harness.InSecretsManager, harness.InParameterStore, "file"} {
		t.Run(kind, func(t *testing.T) {
			p := newProduction(t, kind)
			withHost := harness.NewSession(t, p.config(fmt.Sprintf("state_dir = %q", p.controller)))
			harness.Wants(t, p.onHost(t.TempDir(), "adopt", "--fingerprint", staging.Info().Fingerprint),
				"another deployment", "status 1")
			p.overwrite(string(document))

			refusal := errorOf(p.session.Plan(harness.Refused))
			onHost := []string{p.onHost(p.controller, "status"), p.onHost(p.controller, "adopt"),
				p.onHost(p.controller, "publish", "--allow-replacing-published", staging.Info().Fingerprint)}
			wantAdvice(t, onHost, []string{"Nothing was written", "status 1"})
			const section = "#if-another-deployment-has-overwritten-the-store"
			named := []string{wirecerttest.Deployment, stagingID, p.fingerprint, staging.Info().Fingerprint, section}
			wantAdvice(t, []string{refusal}, named)
			// Only a state shows that this store was ever the deployment's store.
			wantAdvice(t, append(onHost, errorOf(withHost.Plan(harness.Refused))), named, "OTHER_STORE")
			wantAdvice(t, []string{p.onHost(t.TempDir(), "adopt"), harness.NewSession(t, p.config("")).Plan(harness.Refused)},
				[]string{stagingID, section}, "OTHER_STORE")

			wantDestroyAdvice(t, refusal)
			check := strings.NewReplacer(wireshare.DefaultStateDir, stagingHost, "OTHER_STORE", p.store).
				Replace(harness.Pasted(t, refusal, " status "))
			harness.Wants(t, runPasted(t, p.Proxy.URL, check), staging.Info().Fingerprint)
			wantAdvice(t, []string{p.restore()}, []string{stagingID, staging.Info().Fingerprint, section, "status 1"}, "--allow-replacing")
			harness.Wants(t, p.restore("--allow-replacing-published", staging.Info().Fingerprint), "Kept as:", "status 0")
			p.session.Plan(harness.Empty)
			p.session.LeaksNothing(harness.KeyOf(t, stagingHost)...)
		})
	}
}

func TestAccOtherDeployment_IsNamedByADestroyWithoutARefresh(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	own := f.Mint(dir, wirecerttest.Options{})
	s := harness.NewSession(t, f.Config(dir, `deletion_policy = "delete_published"`))
	s.Apply(0)
	staging, document := mintStaging(t)
	prepare(t, os.WriteFile(f.Store, document, 0o600))
	defer harness.Untouched(t, f.Store)()
	wantAdvice(t, []string{errorOf(s.Apply(1, "-destroy", "-refresh=false"))},
		[]string{stagingID, own, staging.Info().Fingerprint, "OTHER_STORE"})
}

func TestAccAutomaticRotation_IsNamedWithoutANewRequestOfAHealthyPlan(t *testing.T) {
	t.Parallel()
	const finding = "Automatic rotation is enabled"
	p := newProduction(t, harness.InSecretsManager)
	s := p.session
	// moto would run the function at once, so the proxy stands in for the rotation's schedule.
	p.Proxy.Inject(moto.AutomaticRotation()...)
	p.Proxy.Forget()
	harness.WantsNot(t, s.Plan(harness.Empty), finding)
	p.Asked("GetSecretValue")
	harness.Wants(t, p.onHost(p.controller, "publish", "--kms-key-id", "alias/aws/secretsmanager"), finding, "status 0")

	s.SetEnv("BILLET_AWS_METADATA_ONLY=true")
	harness.Wants(t, s.Plan(harness.Empty), finding, "cancel-rotate-secret")
	p.overwrite(`{"password":"Xq7WzKp2Lm9Rt4Vb"}`)
	harness.Wants(t, s.Plan(harness.Refused), finding, "another deployment's authority", p.fingerprint)
	s.SetEnv()
	refusal := errorOf(s.Plan(harness.Refused))
	wantAdvice(t, []string{refusal, p.onHost(p.controller, "status")},
		[]string{"is not an authority", finding, "describe-secret", "cancel-rotate-secret"}, "Xq7Wz")

	p.Proxy.Inject(moto.Fault{Operation: "GetSecretValue", Times: 1, Act: func(x *moto.Exchange) moto.Response {
		return x.Forward().Edit(func(value map[string]any) { value["SecretString"], value["SecretBinary"] = nil, "AA==" })
	}})
	harness.Wants(t, p.onHost(p.controller, "status"), "SecretBinary", finding)

	harness.Wants(t, runPasted(t, p.Proxy.URL, harness.Pasted(t, refusal, "describe-secret")), "RotationEnabled")
	runPasted(t, p.Proxy.URL, harness.Pasted(t, refusal, "cancel-rotate-secret"))
	harness.WantsNot(t, s.Plan(harness.Refused), finding)
	harness.Wants(t, p.restore(strings.Fields(firstPasted(p.restore()))...), "status 0")
	s.Plan(harness.Empty)
}

func TestAccReplacement_OfAnotherWorkspacesStateHasOneWarning(t *testing.T) {
	t.Parallel()
	for policy, fate := range map[string]string{
		"retain": "is only removed from state", "delete_published": "deletes the published copy",
	} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			staging, document := mintStaging(t)
			production, other, argument := harness.NewFleet(t), harness.NewFleet(t), fmt.Sprintf("deletion_policy = %q", policy)
			prepare(t, os.WriteFile(other.Store, document, 0o600))
			s := harness.NewSession(t, omitStateDir(production.Config("", argument)))
			s.Apply(0)
			s.Configure(strings.Replace(omitStateDir(other.Config("", argument)), wirecerttest.Deployment, stagingID, 1))
			plan := s.Plan(harness.Changes)
			harness.Wants(t, plan, "Warning: Replacement changes deployment", wirecerttest.Deployment, production.Store,
				stagingID, other.Store, "right workspace", fmt.Sprint("Old authority: ", s.Attributes(harness.Authority)["fingerprint"]),
				"New authority: "+staging.Info().Fingerprint, fate)
			if count := strings.Count(plan, "Warning: "); count != 1 {
				t.Errorf("the plan has %d warnings:\n%s", count, plan)
			}
		})
	}
}
