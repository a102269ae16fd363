package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const defaultSecret = "billet/ID/node-wire-authority"

// gossipTeardown returns the commands that delete the Secret and the roles.
func gossipTeardown(t *testing.T) string {
	t.Helper()
	return strings.Join(manual.Guide(t, "teardown").Section("Delete the gossip key").Code("shell"), "")
}

// secretTeardown returns the block that deletes a secret in the tests' account and region.
func secretTeardown(t *testing.T, name string) string {
	t.Helper()
	return strings.NewReplacer("SECRET_ID", name, "REGION", harness.TestRegion, "ACCOUNT", ownAccount).
		Replace(printedBlock(t, "teardown", "Delete the authority", "delete-secret"))
}

func TestAccTeardown_DeletesOnlyInTheNamedCluster(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		j := newAntreaJourney(t)
		staging := j.addCluster("staging")
		useContext := func(name string) {
			j.Configure(strings.Replace(j.config(""), `"~/.kube/config"`, `"~/.kube/config", config_context = "`+name+`"`, 1))
		}
		useContext("staging")
		j.shell(0, "terraform apply")
		live := j.env.Put(harness.KeyLine("a"))
		j.shell(0, "kubectl config use-context prod")
		const list = " get -A -o name secrets,roles,rolebindings,clusterroles,clusterrolebindings"
		inProd := j.shell(0, "kubectl --context prod"+list)
		harness.Wants(t, inProd, "billet-memberlist-keys", "billet-cluster-uid")

		useContext("prod")
		misdirected := j.shell(0, "terraform plan -destroy -refresh=false")
		useContext("staging")
		destroyed := j.shell(0, "terraform apply -destroy")
		retained := staging.Secret()
		runInSession(j.Session, 1, in(gossipTeardown(t)), j.variables...) // CONTEXT is not filled in
		staging.Unchanged(retained)

		j.shell(0, in("set -e\n"+strings.ReplaceAll(gossipTeardown(t), "CONTEXT", "staging")))
		inStaging := j.shell(0, "kubectl --context staging"+list)
		harness.WantsNot(t, inStaging, "billet-")
		harness.WantsNot(t, inStaging, "antrea-memberlist-keys")
		j.env.Unchanged(live)
		if left := j.shell(0, "kubectl --context prod"+list); left != inProd {
			t.Errorf("prod had\n%s\nand now has\n%s", inProd, left)
		}

		harness.Wants(t, destroyed, "Secret is retained", `reached through context "staging"`)
		harness.WantsNot(t, destroyed, "The last apply reached")
		harness.Wants(t, misdirected, "The last apply reached "+strings.TrimSuffix(staging.Cluster.Config.Host, "/"))
	})
}

// printedRoles returns each role that an error can print for the default Secret.
func printedRoles() []string {
	roles := []string{agents.RoleManifest()}
	for _, denied := range []kube.RequestError{
		{Verb: "get", Resource: "namespaces", Name: keys.DefaultNamespace},
		{Verb: "get", Resource: "secrets", Namespace: keys.DefaultNamespace, Name: keys.DefaultName},
		{Verb: "create", Resource: "secrets", Namespace: keys.DefaultNamespace},
		{Verb: "watch", Resource: "secrets", Namespace: keys.DefaultNamespace, Name: keys.DefaultName},
		{Verb: "list", Resource: "secrets", Namespace: keys.DefaultNamespace},
		{Verb: "list", Resource: "secrets", Name: keys.DefaultName},
		{Verb: "list", Resource: "secrets"},
	} {
		roles = append(roles, denied.RoleManifest())
	}
	return roles
}

func TestAccTeardown_LeavesNoDocumentedOrPrintedAccess(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		j := newAntreaJourney(t)
		const list = "kubectl get -A -o name serviceaccounts,roles,rolebindings,clusterroles,clusterrolebindings"
		j.shell(0, "kubectl -n kube-system create serviceaccount billet-unrelated")
		for _, example := range []string{"ci/in-a-pod/access.yaml", "nightly-drift-check/antrea/access.yaml"} {
			j.Write("access.yaml", acctest.ExampleText(t, example))
			j.shell(0, "kubectl apply -f access.yaml")
		}
		for _, role := range printedRoles() {
			j.Write("printed.yaml", role)
			kind, name, _ := strings.Cut(strings.TrimSpace(j.shell(0, "kubectl apply -f printed.yaml -o name")), "/")
			kind, _, _ = strings.Cut(kind, ".")
			j.shell(0, fmt.Sprintf("kubectl -n kube-system create %[1]sbinding %[2]s --%[1]s=%[2]s --user=terraform", kind, name))
		}

		roles := in("set -e\n" + printedBlock(t, "teardown", "Delete the gossip key", "rolebinding"))
		j.shell(0, roles)
		if left := j.shell(0, list+" | grep billet"); left != "serviceaccount/billet-unrelated\n" {
			t.Errorf("the cluster has\n%s\nwant only the unrelated account", left)
		}
		j.shell(0, roles) // a repeat after an interruption
	})
}

func TestAccTeardown_DeletesOnlyTheStoreInTheNamedAccountAndRegion(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	const region = "us-east-2"
	for kind, store := range map[string]struct{ argument, create, read, deletion, missing string }{
		harness.InSecretsManager: {
			argument: `secret_id = "SECRET_ID"`, deletion: "delete-secret", missing: "ResourceNotFoundException",
			create: "aws secretsmanager create-secret --name SECRET_ID --secret-string live --region REGION",
			read:   "aws secretsmanager get-secret-value --secret-id SECRET_ID --query Name --region REGION",
		},
		harness.InParameterStore: {
			argument: `prefix = "PREFIX"`, deletion: "delete-parameter", missing: "ParameterNotFound",
			create: "aws ssm put-parameter --name PREFIX/node-wire-authority --type String --value live --region REGION",
			read:   "aws ssm get-parameter --name PREFIX/node-wire-authority --query Parameter.Name --region REGION",
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			inBashAndZsh(t, func(t *testing.T, in func(string) string) {
				c := harness.NewCloud(t)
				fill := strings.NewReplacer("SECRET_ID", c.Name, "PREFIX", c.Prefix, "REGION", region, "ACCOUNT", ownAccount).Replace
				s := harness.NewSession(t, c.Provider("")+fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  store      = { %s = { %s, region = %q } }
}`, wirecerttest.Deployment, kind, fill(store.argument), region))
				run := func(status int, script string) string {
					t.Helper()
					return runInSession(s, status, in(awsAtEndpoint+fill(script)), motoEnvironment(c)...)
				}
				// The AWS CLI's exit status for an error depends on its version.
				refuse := func(script, reason string) {
					t.Helper()
					harness.Wants(t, run(0, "! {\n"+script+"\n}"), reason)
				}
				inOtherAccount, block := exportOtherAccount(t, c), printedBlock(t, "teardown", "Delete the authority", store.deletion)
				run(0, inOtherAccount+store.create)
				s.Apply(0)
				destroyed := s.Apply(0, "-destroy")

				refuse(inOtherAccount+block, wrongAccount)
				refuse(strings.ReplaceAll(block, "REGION", harness.TestRegion), store.missing)
				refuse(strings.ReplaceAll(block, "ACCOUNT", "UNFILLED"), wrongAccount)
				for _, placeholder := range []string{"SECRET_ID", "PREFIX", "REGION"} {
					// The reader mistypes only the last occurrence. The typo is valid as a name and as a region.
					if at := strings.LastIndex(block, placeholder); at >= 0 {
						refuse(block[:at]+"us-west-2"+block[at+len(placeholder):], store.missing)
					}
				}
				run(0, store.read)

				harness.Wants(t, destroyed, "The authority is not deleted", "in region "+region+" of account "+ownAccount)
				run(0, block)
				refuse(store.read, store.missing)
				run(0, inOtherAccount+store.read)
			})
		})
	}
}

func TestAccTeardown_FailsForAMissingFileAndStillDeletesItsCopies(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		const all = "store store.lock store.superseded-1 store.superseded-2"
		for name, test := range map[string]struct {
			files, typed, left string
			status             int
		}{
			"with copies":            {files: all, typed: "store"},
			"without copies":         {files: "store", typed: "~/store"},
			"special characters":     {files: "'o* $x' 'o* $x.superseded-1'", typed: "'o* $x'"},
			"after delete_published": {files: "store.lock store.superseded-1", typed: "store", status: 1},
			"misspelt":               {files: all, typed: "stor", status: 1, left: all},
			"unfilled":               {files: all, typed: "STORE_FILE", status: 1, left: all},
		} {
			t.Run(name, func(t *testing.T) {
				dir := t.TempDir()
				runBash(t, dir, 0, "touch other "+test.files)
				block := printedBlock(t, "teardown", "Delete the authority", "STORE_FILE")
				runBash(t, dir, test.status, in(strings.ReplaceAll(block, "STORE_FILE", test.typed)))
				if got, want := runBash(t, dir, 0, "echo *"), strings.TrimSpace("other "+test.left)+"\n"; got != want {
					t.Errorf("the directory holds %q, want %q", got, want)
				}
			})
		}
	})
}

func TestAccTeardown_EmptiesOnlyAControllerOfTheNamedDeployment(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		home := t.TempDir()
		dir, binary := filepath.Join(home, "server"), filepath.Join(home, "provider")
		harness.NewFleet(t).Mint(dir, wirecerttest.Options{})
		// An early start's files, once moved aside, have a deployment-id of their own.
		runBash(t, home, 0, "mkdir server/aside && touch provider server/billet.db server/aside/deployment-id")
		connecttest.WriteFile(t, dir, "deployment-id", wirecerttest.Deployment+"\n")
		empty := func(status int, prelude, dir, id string) string {
			t.Helper()
			return runBash(t, home, status, in(prelude+strings.NewReplacer("ID", id, "/var/lib/billet/server", paste.Quote(dir),
				"/usr/local/bin/terraform-provider-billet", paste.Quote(binary),
			).Replace(manual.Guide(t, "teardown").CodeWith("-mindepth"))))
		}

		before := harness.Tree(t, home)
		for _, id := range []string{"ID", strings.Repeat("f", 32), wirecerttest.Deployment[:8]} {
			harness.Wants(t, empty(1, "", dir, id), "Stop: ")
		}
		harness.Wants(t, empty(1, "", dir+"-mistyped", wirecerttest.Deployment), "Stop: ")
		if harness.Tree(t, home) != before {
			t.Fatal("a refused block changed the host")
		}

		empty(1, `find() { command find "$@"; false; }`+"\n", dir, wirecerttest.Deployment)
		empty(0, "", dir, wirecerttest.Deployment)
		if left := runBash(t, home, 0, "find . -mindepth 1"); left != "./server\n" {
			t.Errorf("the host still has\n%s", left)
		}
	})
}

func TestAccTeardown_DeletesOnlyOneProductsBackups(t *testing.T) {
	t.Parallel()
	const gossipBackup = "antrea-memberlist-keys.gpg"
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		for deleted, kept := range map[string]string{gossipBackup: authorityBackup, authorityBackup: gossipBackup} {
			dir := t.TempDir()
			for _, name := range []string{deleted, deleted + ".20270101T000000Z.abcdef", kept} {
				connecttest.WriteFile(t, dir, name, "encrypted")
			}
			runBash(t, dir, 0, in(printedBlock(t, "teardown", "Delete the backups", deleted)))
			if left, err := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].Name() != kept {
				t.Errorf("the directory holds %v (%v), want only %s", left, err, kept)
			}
		}
	})
}
