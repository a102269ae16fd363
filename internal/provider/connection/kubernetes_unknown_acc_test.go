package connection_test

import (
	"context"
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func newSite(t *testing.T, cluster *acctest.Cluster, name string) *harness.Site {
	t.Helper()
	s := &harness.Site{T: t, Cluster: cluster, RecordingProxy: cluster.RecordingProxy(t),
		Account: cluster.Account(t, "kube-system", name, acctest.AnySecret), Name: name}
	t.Cleanup(func() {
		_ = cluster.Admin.Secrets("kube-system").Delete(
			context.Background(), name, metav1.DeleteOptions{})
	})
	return s
}

const siteVariables = `
variable "host" {}
variable "ca" {}
variable "token" { ephemeral = true }
variable "consent" {}
resource "terraform_data" "cluster" {
  input            = var.host
  triggers_replace = var.host
}
`

const viaProvider = siteVariables + `
provider "billet" {
  kubernetes = {
    host = terraform_data.cluster.output
    cluster_ca_certificate = var.ca
    token = var.token
  }
}
resource "billet_memberlist_secret" "test" {
  name                = %q
  allow_replacing_key = var.consent
}
`

const viaOverride = siteVariables + `
resource "billet_memberlist_secret" "test" {
  name                = %q
  allow_replacing_key = var.consent
  kubernetes = {
    host = terraform_data.cluster.output
    cluster_ca_certificate = var.ca
    token = var.token
  }
}
`

// The run that manages the Secret also creates, and later replaces, the cluster. Plan dials
// nothing. Apply runs every check and needs consent for a new key.
func TestAccKubernetes_ClusterIsReplacedInOneRun(t *testing.T) {
	t.Parallel()
	other := secondCluster(t)
	for name, config := range map[string]string{"provider": viaProvider, "override": viaOverride} {
		t.Run(name, func(t *testing.T) {
			a := newSite(t, acctest.SharedCluster(t), "replaced-"+name)
			b := newSite(t, other, "replaced-"+name)
			s := harness.NewSession(t, fmt.Sprintf(config, a.Name), a.Variables("", "")...)
			plan := func(to *harness.Site, consent string, want string) {
				t.Helper()
				s.SetEnv(to.Variables("", consent)...)
				a.RecordingProxy.Forget()
				b.RecordingProxy.Forget()
				s.Plan(harness.Changes)
				actions := s.Actions()
				if actions[harness.SecretAddress] != want || to.RecordingProxy.Connections() != 0 {
					t.Fatalf("plan %v, %d connections to what is not known yet", actions, to.RecordingProxy.Connections())
				}
			}
			plan(a, "", "create")
			s.ApplySaved(0)
			first := a.Primary()
			if first == "" || s.Attributes(harness.SecretAddress)["primary_key_fingerprint"] != first {
				t.Fatalf("%s in the cluster, %v", first, s.Attributes(harness.SecretAddress))
			}

			plan(b, "", "update")
			harness.Wants(t, s.ApplySaved(harness.Refused), "Memberlist Secret is missing", first)
			if harness.Wrote(b.RecordingProxy) != 0 || len(b.RecordingProxy.Requests()) == 0 || b.Primary() != "" {
				t.Errorf("without consent: %v", b.RecordingProxy.Requests())
			}

			plan(a, "", "update") // the old cluster after all
			s.ApplySaved(0)
			if a.Primary() != first || harness.Wrote(a.RecordingProxy) != 0 || len(a.RecordingProxy.Requests()) == 0 {
				t.Errorf("back: %v", a.RecordingProxy.Requests())
			}
			if got := s.Attributes(harness.SecretAddress); got["origin"] != "created" ||
				got["primary_key_fingerprint"] != first {
				t.Errorf("back: %v", got)
			}

			plan(b, first, "update")
			s.ApplySaved(0)
			second := b.Primary()
			if got := s.Attributes(harness.SecretAddress); second == "" || second == first || a.Primary() != first ||
				got["primary_key_fingerprint"] != second || got["origin"] != "created" {
				t.Errorf("with consent: %s, then %s; %v", first, second, got)
			}
			s.Plan(harness.Empty)
			s.LeaksNothing([]byte(a.Account.Token), []byte(b.Account.Token))
		})
	}
}

// State is kept, and the warning names the unknown attribute. If apply finds a different key, the
// error shows both fingerprints.
func TestAccKubernetes_UnknownHostDefersKeyCheckToApply(t *testing.T) {
	t.Parallel()
	at := newSite(t, acctest.SharedCluster(t), "unknown-host")
	s := harness.NewSession(t, fmt.Sprintf(viaProvider, at.Name), at.Variables("", "")...)
	s.Apply(0)
	first, before := at.Primary(), s.State()
	s.SetEnv(at.Variables("/", "")...)
	at.RecordingProxy.Forget()
	printed := s.Plan(harness.Changes)
	if !harness.Says("Secret was not refreshed", "kubernetes.host").MatchString(printed) ||
		at.RecordingProxy.Connections() != 0 || s.State() != before {
		t.Errorf("%d connections:\n%s", at.RecordingProxy.Connections(), printed)
	}
	w := harness.EnvironmentAt(t, at.Cluster, "kube-system")
	theirs := w.PutNamed(at.Name, harness.KeyLine("z"))
	harness.Wants(t, s.ApplySaved(harness.Refused), "Secret changed since the plan", first, harness.Fingerprint("z"))
	if harness.Wrote(at.RecordingProxy) != 0 {
		t.Errorf("wrote: %v", at.RecordingProxy.Requests())
	}
	if after := w.SecretNamed(at.Name); after.ResourceVersion != theirs.ResourceVersion {
		t.Error("the Secret was written")
	}
}

// The cluster is not dialled until allowed_cluster_uids is known, and a refused cluster is never
// written to.
func TestAccKubernetes_UnknownAllowlistDefersRequests(t *testing.T) {
	t.Parallel()
	at := newSite(t, acctest.SharedCluster(t), "unknown-guard")
	at.Account.AllowClusterIDRead(t)
	const wrong = "11111111-2222-3333-4444-090909090909"
	guard := `
resource "terraform_data" "uid" { input = %q }
`
	config := func(uid string) string {
		return fmt.Sprintf(guard, uid) + harness.ProviderViaProxy(at.RecordingProxy, fmt.Sprintf(
			`token = %q, allowed_cluster_uids = [terraform_data.uid.output]`, at.Account.Token)) +
			fmt.Sprintf("resource %q \"test\" { name = %q }\n", "billet_memberlist_secret", at.Name)
	}
	s := harness.NewSession(t, config(wrong))
	printed := s.Plan(harness.Changes)
	if at.RecordingProxy.Connections() != 0 ||
		!harness.Says("Cluster is unknown until apply", "kubernetes.allowed_cluster_uids").MatchString(printed) {
		t.Errorf("%d connections:\n%s", at.RecordingProxy.Connections(), printed)
	}
	harness.Wants(t, s.ApplySaved(harness.Refused), "Cluster is not in allowed_cluster_uids", at.RecordingProxy.URL,
		"has cluster UID", at.Uid(), wrong)
	for _, request := range at.RecordingProxy.Requests() {
		if request.Method != "GET" || request.Path != "/api/v1/namespaces/kube-system" {
			t.Errorf("%s %s before the guard", request.Method, request.Path)
		}
	}
	if at.Primary() != "" {
		t.Error("the Secret was made")
	}
	s.Configure(config(at.Uid()))
	s.Apply(0)
	if at.Primary() == "" {
		t.Error("the Secret was not made")
	}
}
