package slips_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// gossipLayout says what tells production's Secret from staging's Secret.
type gossipLayout string

const (
	twoClusters   gossipLayout = "two clusters"
	twoNamespaces gossipLayout = "two namespaces"
	twoNames      gossipLayout = "two names"
)

var everyLayout = []gossipLayout{twoClusters, twoNamespaces, twoNames}

type gossipGuards string

const (
	unguarded            gossipGuards = "no guard"
	pinned               gossipGuards = "pin"
	pinnedWithClusterUID gossipGuards = "pin and cluster UID"
)

// These constants index gossipWorld.clusters.
const (
	homeCluster = iota
	otherCluster
)

// Each letter names a key. Both systems have rotated away from retiredKey, which is now a secondary key.
const productionKey, stagingKey, retiredKey = "p", "s", "r"

const (
	backupName = "keys.backup"
	// foreignSecret belongs to a different program, and also has a data entry named keys.
	foreignSecret = "api-keys"
)

// gossipInputs are what a user supplies to one run.
type gossipInputs struct {
	cluster, allowedCluster int
	namespace, name, pin    string
	generation              int
	// state is the content of the state file, or "" for an empty workspace.
	state string
	// outdatedState is the state from before the last rotation.
	outdatedState string
}

func (in gossipInputs) secret() string { return in.namespace + "/" + in.name }

// gossipWorld is a healthy production and a healthy staging. Terraform has created both Secrets under
// a deleting policy, and a controller owns both.
type gossipWorld struct {
	*harness.Session

	clusters            [2]*acctest.Cluster
	kubeconfigs         [2]string
	production, staging gossipInputs
}

func newGossipWorld(t *testing.T, clusters [2]*acctest.Cluster, layout gossipLayout) *gossipWorld {
	w := &gossipWorld{Session: harness.NewSession(t, ""), clusters: clusters}
	w.SkipBelow(tfversion.Version1_11_0, "write-only arguments")
	w.Write("restore-key.sh", acctest.ExampleText(t, "restore-key/restore-key.sh"))
	w.production = gossipInputs{
		namespace: clusters[homeCluster].Namespace(t), name: keys.DefaultName, pin: harness.Fingerprint(productionKey), generation: 1}
	w.staging = w.production
	w.staging.pin, w.staging.generation = harness.Fingerprint(stagingKey), 2
	switch layout {
	case twoClusters:
		w.staging.cluster, w.staging.allowedCluster = otherCluster, otherCluster
	case twoNamespaces:
		w.staging.namespace = clusters[homeCluster].Namespace(t)
	case twoNames:
		w.staging.name = "staging-keys"
	}
	_, err := clusters[otherCluster].Admin.CoreV1().Namespaces().Create(t.Context(),
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.production.namespace}}, metav1.CreateOptions{})
	w.must(err)
	for i, cluster := range clusters {
		w.kubeconfigs[i] = cluster.Kubeconfig(t)
	}
	harness.EnvironmentAt(t, clusters[homeCluster], w.production.namespace).PutNamed(foreignSecret, "not gossip keys")
	w.create(&w.production)
	w.create(&w.staging)
	return w
}

func (w *gossipWorld) must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

func (w *gossipWorld) create(system *gossipInputs) {
	supply := fmt.Sprintf(`keys_wo = [file(%q)]`, backupName)
	first := *system
	first.pin, first.generation = harness.Fingerprint(retiredKey), 0
	w.run(first, pinned, supply, "apply", "-auto-approve")
	system.state, system.outdatedState = w.State(), w.State()
	w.run(*system, pinned, fmt.Sprintf(`keys_wo = [file(%q), %q]`, backupName, harness.KeyLine(retiredKey)), "apply", "-auto-approve")
	system.state = w.State()
	env := harness.EnvironmentAt(w.T, w.clusters[system.cluster], system.namespace)
	secret := env.SecretNamed(system.name)
	secret.OwnerReferences = []metav1.OwnerReference{{
		APIVersion: "external-secrets.io/v1", Kind: "ExternalSecret", Name: "gossip", UID: "owner", Controller: new(true)}}
	env.Update(secret)
}

// secrets lists every Secret of both systems' namespaces with its version, which any write changes.
func (w *gossipWorld) secrets() (all string) {
	for _, cluster := range w.clusters {
		for _, namespace := range []string{w.production.namespace, w.staging.namespace} {
			all += harness.EnvironmentAt(w.T, cluster, namespace).Secrets()
		}
	}
	return all
}

// writtenByOthers reports whether a program other than the provider wrote the Secret's keys last.
func (w *gossipWorld) writtenByOthers(in gossipInputs) bool {
	secret := harness.EnvironmentAt(w.T, w.clusters[in.cluster], in.namespace).SecretNamed(in.name)
	return slices.ContainsFunc(secret.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return strings.Contains(string(entry.FieldsV1.GetRawBytes()), `"f:keys"`) && !strings.Contains(entry.Manager, "billet")
	})
}

func (w *gossipWorld) provider(in gossipInputs, guards gossipGuards) string {
	allowed := "null"
	if guards == pinnedWithClusterUID {
		system, err := w.clusters[in.allowedCluster].Admin.CoreV1().Namespaces().Get(w.T.Context(), metav1.NamespaceSystem, metav1.GetOptions{})
		w.must(err)
		allowed = fmt.Sprintf("[%q]", system.UID)
	}
	return fmt.Sprintf("provider \"billet\" {\n  kubernetes = { config_path = %q, allowed_cluster_uids = %s }\n}\n",
		w.kubeconfigs[in.cluster], allowed)
}

func (w *gossipWorld) useState(state string) {
	if err := os.Remove(w.Path("terraform.tfstate")); !errors.Is(err, os.ErrNotExist) {
		w.must(err)
	}
	if state != "" {
		w.Write("terraform.tfstate", state)
	}
}

// decryptBackup provides the backup that a message asks for: that of the pinned key.
func (w *gossipWorld) decryptBackup(in gossipInputs) {
	for _, letter := range []string{productionKey, stagingKey, retiredKey} {
		if harness.Fingerprint(letter) == in.pin {
			w.Write(backupName, harness.KeyLine(letter))
		}
	}
}

// run starts from the state in the inputs, and adds the settings to the resource.
func (w *gossipWorld) run(in gossipInputs, guards gossipGuards, settings string, arguments ...string) []acctest.Diagnostic {
	if guards != unguarded {
		settings += fmt.Sprintf("\n  primary_key_fingerprint = %q", in.pin)
	}
	w.useState(in.state)
	w.decryptBackup(in)
	w.Configure(w.provider(in, guards) + fmt.Sprintf(`resource "billet_memberlist_secret" "test" {
  namespace           = %q
  name                = %q
  deletion_policy     = "delete"
  rotate_when_changed = { generation = %d }
  %s
}`, in.namespace, in.name, in.generation, settings))
	return w.diagnostics(arguments...)
}

// diagnostics runs Terraform, which may fail. An error comes first, and then any warning about a key.
func (w *gossipWorld) diagnostics(arguments ...string) []acctest.Diagnostic {
	run, err := w.Terraform().Run(w.T.Context(), append(arguments, "-json")...)
	w.must(err)
	found := acctest.Diagnostics(run.Output())
	rank := func(d acctest.Diagnostic) int {
		switch {
		case d.Severity == "error":
			return 0
		case d.Summary == "Check the target cluster", d.Summary == "Secret is controlled by another object":
			return 2
		}
		return 1
	}
	slices.SortStableFunc(found, func(a, b acctest.Diagnostic) int { return cmp.Compare(rank(a), rank(b)) })
	if len(found) == 0 && arguments[0] == "plan" {
		w.T.Fatalf("the plan has no diagnostic:\n%s", run.Output())
	}
	for _, d := range found {
		if d.Severity == "error" && !strings.Contains(d.Detail, "Secret") && !strings.Contains(d.Detail, "cluster") {
			w.T.Fatalf("the error is not the provider's: %+v", d)
		}
	}
	return found
}

// shell pastes a command, which may fail, while kubectl points at the cluster in the inputs.
func (w *gossipWorld) shell(in gossipInputs, command string) {
	w.decryptBackup(in)
	shell := programs.Command(w.T, "bash", "-c", command)
	shell.Dir = w.Path(".")
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + w.Path("."), "KUBECONFIG=" + w.kubeconfigs[in.cluster]}
	if _, err := shell.CombinedOutput(); shell.ProcessState == nil {
		w.T.Fatal(err)
	}
}
