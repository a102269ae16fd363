package kubesim_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"pgregory.net/rapid"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
)

// clusters holds a real and a simulated cluster with the same namespaces and the same two users.
type clusters struct {
	real, sim *side
	cluster   *kubesim.Cluster
	namespace string
	ending    string
}

func both(t *testing.T) *clusters {
	t.Helper()
	cluster := acctest.SharedCluster(t)
	c := &clusters{namespace: cluster.Namespace(t), ending: cluster.Namespace(t)}
	err := cluster.Admin.Namespaces().Delete(context.Background(), c.ending,
		metav1.DeleteOptions{})
	if err != nil {
		t.Fatal(err)
	}
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(cluster.Config.CAData)
	plain := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: authorities}}
	admin, err := rest.TransportFor(cluster.Config)
	if err != nil {
		t.Fatal(err)
	}
	account := cluster.Account(t, c.namespace, "limited", rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"}, ResourceNames: []string{"a"},
		Verbs: []string{"get", "list", "update"},
	})
	c.real = &side{
		address: strings.TrimSuffix(cluster.Config.Host, "/"), transport: authTransport{admin, plain},
		tokens: map[string]string{"limited": account.Token, "nobody": "expired"},
	}
	sim := kubesim.New(kubesim.Options{Seed: 1})
	sim.AddNamespace(c.namespace)
	sim.AddNamespace(c.ending)
	sim.TerminateNamespace(c.ending)
	sim.AddUser("limited-token", account.User)
	sim.Allow(kubesim.Rule{
		User: account.User, Verbs: []string{"get", "list", "update"},
		Resources: []string{"secrets"}, Namespaces: []string{c.namespace}, Names: []string{"a"},
	})
	c.sim, c.cluster = simulated(sim), sim
	c.sim.tokens["limited"] = "limited-token"
	// A new role takes a moment to become effective in the real server.
	probe := step{User: "limited", Verb: "get", Namespace: c.namespace, Name: "a", Revision: -1, UID: -1}
	for deadline := time.Now().Add(time.Minute); c.real.run(t, probe).Status != http.StatusNotFound; {
		if time.Now().After(deadline) {
			t.Fatal("the role is not known after a minute")
		}
		time.Sleep(50 * time.Millisecond)
	}
	return c
}

// authTransport omits the administrator's certificate from requests that have a token, because the
// certificate would take precedence.
type authTransport struct{ admin, plain http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (c authTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Header.Get("Authorization") != "" {
		return c.plain.RoundTrip(r)
	}
	return c.admin.RoundTrip(r)
}

func pick[T any](t *rapid.T, name string, of ...T) T { return rapid.SampledFrom(of).Draw(t, name) }

// rarely draws an unusual value only once in eight draws, so that most requests pass validation.
func rarely[T any](t *rapid.T, name string, usual []T, odd ...T) T {
	if rapid.IntRange(0, 7).Draw(t, name+" is odd") == 7 {
		return rapid.SampledFrom(odd).Draw(t, name)
	}
	return rapid.SampledFrom(usual).Draw(t, name)
}

func secretOf(t *rapid.T) corev1.Secret {
	type text = map[string]string
	type bytes = map[string][]byte
	yes, no := true, false
	return corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Labels: rarely(t, "labels", []text{nil, {"app": "antrea"}, {"app": "other", "x": "y"}},
				text{"app": "not ok"}),
			Annotations: rarely(t, "annotations", []text{nil, nil, {"note": "text"}},
				text{"note": strings.Repeat("x", 1<<18)}, text{"": "x"}),
			Finalizers: rarely(t, "finalizers", [][]string{nil, nil, {"example.com/keep"}},
				[]string{"example.com/keep", "example.com/more"}, []string{"bad finalizer"}),
		},
		Data: rarely(t, "data", []bytes{nil, {"keys": []byte("one")}, {"keys": []byte("two")},
			{"keys": []byte("two"), "more": []byte("x")}}, bytes{"not ok": []byte("x")}),
		StringData: rarely(t, "stringData", []text{nil}, text{"keys": "three"}),
		Immutable:  rarely(t, "immutable", []*bool{nil, nil, &no}, &yes),
		Type:       rarely(t, "type", []corev1.SecretType{"", corev1.SecretTypeOpaque}, "example.com/type"),
	}
}

func stepOf(t *rapid.T, c *clusters, prefix string) step {
	one := step{
		User: rarely(t, "user", []string{"admin"}, "limited", "nobody"),
		Verb: pick(t, "verb", "get", "list", "create", "create", "update", "update", "update",
			"delete", "delete"),
		Name:      rarely(t, "name", []string{prefix + "a"}, prefix+"b", "a", "Not_ok"),
		Namespace: rarely(t, "namespace", []string{c.namespace}, c.ending, "missing"),
		Revision:  rarely(t, "revision", []int{0, 0, -1}, 1, 2, -2),
		UID:       rarely(t, "uid", []int{-1, -1, 0}, -2),
	}
	if one.Name == "a" && one.Verb == "create" {
		one.Verb = "get" // a Secret that outlived this run would affect later runs
	}
	switch one.Verb {
	case "create", "update":
		one.Secret = secretOf(t)
	case "list":
		one.Accept = pick(t, "accept", "",
			"application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1")
	}
	return one
}

func TestCluster_MatchesRealServer(t *testing.T) {
	c := both(t)
	run := 0
	rapid.Check(t, func(t *rapid.T) {
		run++
		prefix := fmt.Sprintf("r%d-", run)
		for range rapid.IntRange(4, 16).Draw(t, "steps") {
			one := stepOf(t, c, prefix)
			want, got := c.real.run(t, one), c.sim.run(t, one)
			if want.Status != got.Status || want.Body != got.Body {
				t.Fatalf("%+v\nreal %d %s\nsimulated %d %s", one, want.Status, want.Body,
					got.Status, got.Body)
			}
		}
	})
}

func TestDelete_UIDPreconditionMatchesRealServer(t *testing.T) {
	c := both(t)
	for _, one := range []step{
		{Verb: "create", UID: -1, Revision: -1}, {Verb: "delete", UID: -2, Revision: -1},
		{Verb: "get", UID: -1, Revision: -1}, {Verb: "delete", UID: 0, Revision: 0},
	} {
		one.User, one.Namespace, one.Name = "admin", c.namespace, "precondition"
		if want, got := c.real.run(t, one), c.sim.run(t, one); want.Status != got.Status ||
			want.Body != got.Body {
			t.Errorf("%+v\nreal %+v\nsimulated %+v", one, want, got)
		}
	}
}
