package remedies_test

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
const productionKey, stagingKey, retiredKey, newKey = "p", "s", "r", "x"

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
	guards                  gossipGuards
	// settings are further arguments of the resource.
	settings string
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
	// in holds the inputs of the next run.
	in gossipInputs
	// healthy holds the value of secrets while no case has changed a Secret.
	healthy string
}

func newGossipWorld(t *testing.T, clusters [2]*acctest.Cluster, layout gossipLayout) *gossipWorld {
	w := &gossipWorld{Session: harness.NewSession(t, ""), clusters: clusters}
	w.SkipBelow(tfversion.Version1_11_0, "write-only arguments")
	w.Write("restore-key.sh", acctest.ExampleText(t, "restore-key/restore-key.sh"))
	w.production = gossipInputs{
		namespace: clusters[homeCluster].Namespace(t), name: keys.DefaultName, pin: harness.Fingerprint(productionKey), generation: 1,
		guards: pinned}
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
	_, err := clusters[otherCluster].Admin.Namespaces().Create(t.Context(),
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.production.namespace}}, metav1.CreateOptions{})
	w.must(err)
	for i, cluster := range clusters {
		w.kubeconfigs[i] = cluster.Kubeconfig(t)
	}
	harness.EnvironmentAt(t, clusters[homeCluster], w.production.namespace).PutNamed(foreignSecret, "not gossip keys")
	w.create(&w.staging, stagingKey)
	return w
}

// heal undoes the last case.
func (w *gossipWorld) heal() {
	if w.secrets() == w.healthy {
		return
	}
	staging := w.at(w.staging).SecretNamed(w.staging.name)
	staging.Data["keys"] = []byte(keyLines(stagingKey + retiredKey))
	w.at(w.staging).Update(staging)
	w.create(&w.production, productionKey)
	w.healthy = w.secrets()
}

func (w *gossipWorld) must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

// create gives the system a new Secret and a new state.
func (w *gossipWorld) create(system *gossipInputs, key string) {
	w.in = *system
	w.put(key) // the Secret may be missing
	w.remove()
	w.in.state, w.in.pin, w.in.generation = "", harness.Fingerprint(retiredKey), 0
	w.supply(retiredKey)
	w.apply()
	system.outdatedState = w.in.state
	w.in.pin, w.in.generation = system.pin, system.generation
	w.supply(key + retiredKey)
	w.apply()
	system.state = w.in.state
	secret := w.at(w.in).SecretNamed(system.name)
	secret.OwnerReferences = []metav1.OwnerReference{{
		APIVersion: "external-secrets.io/v1", Kind: "ExternalSecret", Name: "gossip", UID: "owner", Controller: new(true)}}
	w.at(w.in).Update(secret)
}

func (w *gossipWorld) at(in gossipInputs) *harness.Environment {
	return harness.EnvironmentAt(w.T, w.clusters[in.cluster], in.namespace)
}

func keyLines(letters string) (lines string) {
	for _, letter := range letters {
		lines += harness.KeyLine(string(letter))
	}
	return lines
}

// put, garble and remove change the Secret that the inputs name, outside Terraform.
func (w *gossipWorld) put(letters string) { w.at(w.in).PutNamed(w.in.name, keyLines(letters)) }

func (w *gossipWorld) garble() { w.at(w.in).PutNamed(w.in.name, "damaged") }

func (w *gossipWorld) remove() {
	secrets := w.clusters[w.in.cluster].Admin.Secrets(w.in.namespace)
	w.must(secrets.Delete(w.T.Context(), w.in.name, metav1.DeleteOptions{}))
}

// restoreWithKubectl leaves the keys in an entry that is named after their file.
func (w *gossipWorld) restoreWithKubectl() {
	w.remove()
	w.Write("gossip.key", keyLines(productionKey))
	w.paste(fmt.Sprintf("kubectl -n %s create secret generic %s --from-file=gossip.key", w.in.namespace, w.in.name))
}

func (w *gossipWorld) supply(letters string) {
	w.Write(backupName, keyLines(letters))
	w.in.settings = fmt.Sprintf("keys_wo = [file(%q)]\n", backupName)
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

func (w *gossipWorld) provider(in gossipInputs) string {
	allowed := "null"
	if in.guards == pinnedWithClusterUID {
		system, err := w.clusters[in.allowedCluster].Admin.Namespaces().Get(w.T.Context(), metav1.NamespaceSystem, metav1.GetOptions{})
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

func (w *gossipWorld) configure() {
	in := w.in
	if in.guards != unguarded {
		in.settings += fmt.Sprintf("\n  primary_key_fingerprint = %q", in.pin)
	}
	w.useState(in.state)
	w.Configure(w.provider(in) + fmt.Sprintf(`resource "billet_memberlist_secret" "test" {
  namespace           = %q
  name                = %q
  deletion_policy     = "delete"
  rotate_when_changed = { generation = %d }
  %s
}`, in.namespace, in.name, in.generation, in.settings))
}

func (w *gossipWorld) apply(flags ...string) {
	w.configure()
	w.Apply(0, flags...)
	w.in.state = w.State()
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
	for _, d := range found {
		if d.Severity == "error" && !strings.Contains(d.Detail, "Secret") && !strings.Contains(d.Detail, "cluster") {
			w.T.Fatalf("the error is not the provider's: %+v", d)
		}
	}
	return found
}

// paste puts printed lines where they belong: in the resource, or in a shell whose kubectl points at
// the cluster in the inputs. The backup is already decrypted, so cat stands in for gpg.
func (w *gossipWorld) paste(lines string) {
	for line := range strings.Lines(lines) {
		switch words := strings.Fields(line); {
		case words[0] == "primary_key_fingerprint":
			w.in.pin = strings.Trim(words[2], `"`)
		case words[1] == "=":
			w.in.settings += line + "\n"
		case words[0] == "terraform":
			w.Run(0, words[1:]...)
			w.in.state = w.State()
		default:
			shell := programs.Command(w.T, "bash", "-c", programs.UserUmask+"gpg() { cat "+backupName+"; }; "+line)
			shell.Dir = w.Path(".")
			shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + w.Path("."), "KUBECONFIG=" + w.kubeconfigs[w.in.cluster]}
			if output, err := shell.CombinedOutput(); err != nil {
				w.T.Fatalf("%s: %v\n%s", line, err, output)
			}
		}
	}
}
