package guides_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// The unchanged example reaches one cluster through a kubeconfig context, and a second cluster
// through its address and a credential plugin. A third entry with the wrong cluster UID is refused.
func TestAccFleetExample_ConnectsByContextAndCredentialPlugin(t *testing.T) {
	t.Parallel()
	byContext, byProgram := harness.NewEndpoint(t), harness.NewEndpoint(t)
	byContext.Account.AllowClusterIDRead(t)
	issuer := harness.NewIssuer(t, byProgram.Account.Token, 3600)
	byProgram.RecordingProxy.Intercept(issuer.Admit)
	uid := (&harness.Site{T: t, Cluster: byContext.Cluster}).Uid()
	s := harness.Example(t, "fleet", "", nil)
	clusters := func(more map[string]any) {
		t.Helper()
		all := map[string]any{
			"north": map[string]any{"context": "north", "uid": uid, "namespace": byContext.Namespace},
			"south": map[string]any{
				"host": byProgram.RecordingProxy.URL, "ca": byProgram.RecordingProxy.CA, "login": []string{issuer.Program},
				"namespace": byProgram.Namespace,
			},
		}
		for name, one := range more {
			all[name] = one
		}
		text, err := json.Marshal(map[string]any{"kubeconfig": byContext.Context("north"), "clusters": all})
		if err != nil {
			t.Fatal(err)
		}
		s.Write("fleet.auto.tfvars.json", string(text))
	}
	clusters(nil)
	s.Apply(0)
	for name, e := range map[string]*harness.Endpoint{"north": byContext, "south": byProgram} {
		got := s.Attributes(fmt.Sprintf("billet_memberlist_secret.fleet[%q]", name))
		if got["uid"] != string(e.Secret().UID) || got["origin"] != "created" {
			t.Errorf("%s: %v", name, got)
		}
	}
	s.Plan(harness.Empty)
	s.LeaksNothing([]byte(byContext.Account.Token), []byte(byProgram.Account.Token),
		[]byte(harness.ShortLived))

	clusters(map[string]any{"wrong": map[string]any{
		"context": "north", "uid": "another", "namespace": byContext.Namespace,
	}})
	before := harness.Wrote(byContext.RecordingProxy)
	harness.Wants(t, s.Plan(harness.Refused), "Cluster is not in allowed_cluster_uids", uid, "another")
	if harness.Wrote(byContext.RecordingProxy) != before {
		t.Error("something was written")
	}
}

// The test follows the example's comments: pin each cluster, and later replace one lost key.
func TestAccFleetExample_PinAndConsentApplyToOneCluster(t *testing.T) {
	t.Parallel()
	north, south := harness.NewEnvironment(t), harness.NewEnvironment(t)
	north.Put(harness.KeyLine("a"))
	south.Put(harness.KeyLine("a"))
	a, b := harness.Fingerprint("a"), harness.Fingerprint("b")
	kubeconfig, err := clientcmd.LoadFromFile(north.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	s := harness.Example(t, "fleet", "", []string{"TF_VAR_kubeconfig=" + north.Kubeconfig})
	clusters := func(inNorth, inSouth string) {
		s.Write("terraform.tfvars", fmt.Sprintf(`clusters = {
  north = { context = %[1]q, namespace = %[2]q, %[3]s }
  south = { context = %[1]q, namespace = %[4]q, %[5]s }
}`, kubeconfig.CurrentContext, north.Namespace, inNorth, south.Namespace, inSouth))
	}
	pin := func(fingerprint string) string { return fmt.Sprintf("primary_key = %q", fingerprint) }
	consent := fmt.Sprintf("allow_replacing_key = %q", a)

	clusters("", "")
	harness.Wants(t, s.Apply(0), "Clusters north, south have the same primary key", a)
	clusters(pin(a), pin(a))
	s.Plan(harness.Empty)
	south.Put(harness.KeyLine("b"))
	harness.Wants(t, s.Plan(harness.Refused), "does not match primary_key_fingerprint", `fleet["south"]`, b)

	// Both clusters lose the same key, and the consent covers only its own cluster.
	north.Remove()
	south.Remove()
	clusters("", consent)
	refusal := s.Plan(harness.Refused)
	harness.Wants(t, refusal, `with billet_memberlist_secret.fleet["north"]`, consent)
	restored := north.Put(harness.KeyLine("a"))
	clusters(pin(a), consent)
	harness.WantsNot(t, s.Apply(0), "same primary key")
	clusters(pin(a), pin(keys.Fingerprint(onlyKey(t, south.Secret()))))
	s.Apply(0)
	s.Plan(harness.Empty)
	north.Unchanged(restored)
}
