package memberlist_test

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

const (
	allowNew     = "allow_new_cluster = true\n"
	deletePolicy = "deletion_policy = \"delete\"\n"
	triggered    = "lifecycle { replace_triggered_by = [terraform_data.cluster] }\n"
	keyLost      = "Memberlist Secret is missing"
)

// rebuild is one way to replace a cluster.
type rebuild struct {
	arguments   string
	own         bool // the connection is the resource's, not the provider's
	writeOnly   bool // the connection has a token
	unknown     bool // the connection comes from terraform_data.cluster
	sameAddress bool
	oldGone     bool // the old address fails from the rebuild on
}

// twoClusters is one namespace in two API servers, after a first apply to the old server.
type twoClusters struct {
	rebuild
	*harness.Session
	old, next  *harness.Environment
	recorder   *acctest.RecordingProxy
	generation int
}

func (r rebuild) start(t *testing.T, second *acctest.Cluster) *twoClusters {
	t.Helper()
	old := harness.NewEnvironment(t)
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: old.Namespace}}
	_, err := second.Admin.Namespaces().Create(t.Context(), namespace, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	c := &twoClusters{
		rebuild: r, Session: harness.NewSession(t, ""), recorder: old.Cluster.RecordingProxy(t),
		old: old, next: harness.EnvironmentAt(t, second, old.Namespace),
	}
	route(t, c.recorder, old.Cluster)
	c.configure(r.arguments)
	c.Apply(0)
	return c
}

// route forwards the recording proxy's requests to the cluster, as its administrator.
func route(t *testing.T, recorder *acctest.RecordingProxy, cluster *acctest.Cluster) {
	t.Helper()
	proxy := asAdministrator(t, cluster)
	recorder.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		proxy.ServeHTTP(w, r)
		return true
	})
}

func asAdministrator(t *testing.T, cluster *acctest.Cluster) http.Handler {
	t.Helper()
	target, err := url.Parse(cluster.Config.Host)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	if proxy.Transport, err = rest.TransportFor(cluster.Config); err != nil {
		t.Fatal(err)
	}
	return proxy
}

// shutDown answers as an access proxy does for a cluster that was removed.
func shutDown(recorder *acctest.RecordingProxy) {
	recorder.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		http.NotFound(w, r)
		return true
	})
}

func (c *twoClusters) configure(arguments string) {
	host, token := fmt.Sprintf("%q", c.recorder.URL), "null"
	if c.unknown {
		host = "terraform_data.cluster.output"
	}
	if c.writeOnly {
		token = `"Zq8vXw3kLp0Rt7Ym"`
	}
	provider := fmt.Sprintf("kubernetes = { host = %s, token = %s, cluster_ca_certificate = %q }\n",
		host, token, c.recorder.CA)
	if c.own {
		provider, arguments = "", provider+arguments
	}
	c.Configure(c.old.TestResource(arguments) + fmt.Sprintf(`
provider "billet" {
  %s
}
resource "terraform_data" "cluster" {
  input            = %q
  triggers_replace = %d
}`, provider, c.recorder.URL, c.generation))
}

func (c *twoClusters) replaceCluster(t *testing.T) {
	t.Helper()
	if c.oldGone {
		shutDown(c.recorder)
	}
	if !c.sameAddress {
		c.recorder = c.next.Cluster.RecordingProxy(t)
	}
	route(t, c.recorder, c.next.Cluster)
	c.generation++
	c.configure(c.arguments)
}

// wantNewKeyAccepted checks that the state has accepted the new cluster's key, and guards that key.
func (c *twoClusters) wantNewKeyAccepted(t *testing.T, origin string) {
	t.Helper()
	found, err := keys.ParseKeys(c.next.Secret().Data["keys"])
	if err != nil {
		t.Fatal(err)
	}
	state := c.Attributes(harness.SecretAddress)
	if state["primary_key_fingerprint"] != keys.Fingerprint(found[0]) || state["origin"] != origin {
		t.Errorf("state %v, want the new cluster's key and origin %s", state, origin)
	}
	c.Plan(harness.Empty)
	c.next.Remove()
	harness.Wants(t, c.Plan(harness.Refused), keyLost, "this is the same cluster")
}

func TestAccMemberlistSecret_HandlesRebuiltCluster(t *testing.T) {
	t.Parallel()
	second := acctest.OwnCluster(t)
	run := func(name string, r rebuild, test func(*testing.T, *twoClusters)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, r.start(t, second))
		})
	}

	for name, r := range map[string]rebuild{
		"provider unknown":       {unknown: true, oldGone: true},
		"provider same address":  {sameAddress: true},
		"provider new address":   {arguments: deletePolicy},
		"own unknown":            {own: true, unknown: true},
		"own same address":       {own: true, sameAddress: true},
		"write-only unknown":     {own: true, writeOnly: true, unknown: true, sameAddress: true},
		"write-only new address": {own: true, writeOnly: true, oldGone: true},
		"triggered retain":       {arguments: triggered, unknown: true, oldGone: true},
		"triggered delete":       {arguments: triggered + deletePolicy, unknown: true},
		"triggered same address": {arguments: triggered + deletePolicy, sameAddress: true},
		"triggered own":          {arguments: triggered + deletePolicy, own: true, unknown: true},
		"triggered write-only": {
			arguments: triggered, own: true, writeOnly: true, unknown: true, sameAddress: true},
		"triggered create first": {unknown: true, arguments: deletePolicy + `lifecycle {
  replace_triggered_by  = [terraform_data.cluster]
  create_before_destroy = true
}`},
	} {
		r.arguments = allowNew + r.arguments
		run(name, r, func(t *testing.T, c *twoClusters) {
			before := c.old.Secret()
			c.replaceCluster(t)
			c.Apply(0)
			c.wantNewKeyAccepted(t, "created")
			c.old.Unchanged(before)
		})
	}

	run("triggered and rebuilt after the plan", rebuild{arguments: allowNew + triggered, sameAddress: true},
		func(t *testing.T, c *twoClusters) {
			c.Plan(harness.Changes, "-replace=terraform_data.cluster")
			route(t, c.recorder, second)
			c.ApplySaved(0)
			c.wantNewKeyAccepted(t, "created")
		})
	run("own connection is dead", rebuild{arguments: allowNew, own: true, oldGone: true},
		func(t *testing.T, c *twoClusters) {
			c.replaceCluster(t)
			c.next.Put(harness.KeyLine("b"))
			harness.Wants(t, c.Plan(harness.Changes), "last applied connection failed")
			harness.Wants(t, c.Apply(0), "New cluster detected", harness.Fingerprint("b"))
			c.wantNewKeyAccepted(t, "adopted")
		})
	run("restored from a backup", rebuild{arguments: allowNew, sameAddress: true},
		func(t *testing.T, c *twoClusters) {
			c.replaceCluster(t)
			c.next.Put(string(c.old.Secret().Data["keys"]))
			c.Apply(0)
			c.wantNewKeyAccepted(t, "adopted")
		})
	run("switched on in time", rebuild{unknown: true}, func(t *testing.T, c *twoClusters) {
		c.arguments = allowNew
		c.configure(allowNew)
		c.Apply(0)
		c.replaceCluster(t)
		c.Apply(0)
		c.wantNewKeyAccepted(t, "created")
	})
	run("switched on too late", rebuild{unknown: true}, func(t *testing.T, c *twoClusters) {
		accepted := c.Attributes(harness.SecretAddress)["primary_key_fingerprint"]
		c.replaceCluster(t)
		harness.Wants(t, c.Plan(harness.Changes), "Cluster may be rebuilt", "set allow_new_cluster")
		harness.Wants(t, c.ApplySaved(harness.Refused), keyLost, "allow_replacing_key =")
		c.configure(allowNew)
		harness.Wants(t, c.Plan(harness.Refused), keyLost, "no cluster identity yet")
		c.configure(allowNew + fmt.Sprintf("allow_replacing_key = %q", accepted))
		c.Apply(0)
		c.wantNewKeyAccepted(t, "created")
	})
	run("triggered without the argument", rebuild{arguments: triggered, unknown: true},
		func(t *testing.T, c *twoClusters) {
			c.replaceCluster(t)
			harness.Wants(t, c.Apply(harness.Refused), "would be regenerated", "#add-a-moved-block")
		})
	run("pins hold", rebuild{arguments: allowNew}, func(t *testing.T, c *twoClusters) {
		accepted := c.Attributes(harness.SecretAddress)["primary_key_fingerprint"]
		c.replaceCluster(t)
		c.configure(allowNew + fmt.Sprintf("primary_key_fingerprint = %q", accepted))
		harness.Wants(t, c.Apply(harness.Refused), "does not match primary_key_fingerprint")
		uid := (&harness.Site{T: t, Cluster: c.old.Cluster}).Uid()
		c.Configure(harness.ProviderViaProxy(c.recorder, fmt.Sprintf("allowed_cluster_uids = [%q]", uid)) +
			c.old.TestResource(allowNew))
		harness.Wants(t, c.Apply(harness.Refused), "Cluster is not in allowed_cluster_uids")
	})
	run("not rebuilt after all", rebuild{arguments: allowNew, unknown: true},
		func(t *testing.T, c *twoClusters) {
			const replace = "-replace=terraform_data.cluster"
			c.old.Put(harness.KeyLine("b"))
			harness.Wants(t, c.Apply(harness.Refused, replace), "changed since the plan")
			c.old.Remove()
			harness.Wants(t, c.Apply(harness.Refused, replace), keyLost, "this is the same cluster")
			c.configure(allowNew + triggered)
			harness.Wants(t, c.Apply(harness.Refused, replace), "would be regenerated")
			if created := c.old.Secrets(); created != "" {
				t.Errorf("a Secret was created: %s", created)
			}
		})
}

func TestAccMemberlistSecret_UnreadableClusterUIDIsNotNewCluster(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(allowNew))
	s.Apply(0)
	user := w.Reader("get")
	s.Configure(w.Config(""))
	s.Plan(harness.Changes)
	if asked := w.Asked(user); len(asked) != 1 {
		t.Errorf("without the argument, a plan sent %v", asked)
	}
	w.Remove()
	s.Configure(w.Config(allowNew))
	harness.Wants(t, s.Apply(harness.Refused), "Cluster identity cannot be read",
		"Nothing was written", "kind: ClusterRole", `resourceNames: ["kube-system"]`)
}
