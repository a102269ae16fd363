package guides_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// withDependency returns the replacement that gives an example's data source depends_on.
func withDependency(dataSource, address string) []string {
	return []string{dataSource + " {\n", dataSource + " {\n  depends_on = [" + address + "]\n"}
}

func TestAccBackupExample_SavesTheAuthorityThatTheSameApplyPublishes(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	s := harness.Example(t, "backup", "", []string{
		"TF_VAR_deployment=" + wirecerttest.Deployment, "TF_VAR_published=" + f.Store, "TF_VAR_encrypt=cat >backup",
	}, withDependency(`data "billet_wire_authority" "published"`, "billet_wire_authority.test")...)
	s.Write("resource.tf", f.Config(dir, "publish_rotations = true"))
	applyBacksUp := func() {
		t.Helper()
		s.Apply(0)
		restored := t.TempDir()
		harness.AdoptFromFile(t, restored, s.Path("backup"))
		if got, want := f.Local(restored), f.Local(dir); got != want {
			t.Errorf("the backup holds %s, want %s", got, want)
		}
		s.Plan(harness.Empty)
	}
	applyBacksUp()
	f.Rotate(dir)
	applyBacksUp()
	if err := os.Remove(f.Store); err != nil {
		t.Fatal(err)
	}
	applyBacksUp()
}

func TestAccGossipBackupExample_SavesTheKeyThatTheSameApplyWrites(t *testing.T) {
	t.Parallel()
	recipient := newRecipient(t)
	for name, arrange := range map[string]func(*harness.Environment){
		"new Secret":      func(*harness.Environment) {},
		"existing Secret": func(w *harness.Environment) { w.Put(harness.KeyLine("a")) },
	} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			arrange(w)
			dependency := withDependency(`data "billet_memberlist_secret" "antrea"`, harness.SecretAddress)
			s := harness.Example(t, "ephemeral-resources/billet_memberlist_keys", "", []string{newKeyring(t)},
				append(dependency, "kube-system", w.Namespace)...)
			s.Write("ops.asc", recipient.publicKey)
			for generation := range 2 {
				s.Configure(w.Config(fmt.Sprintf("rotate_when_changed = { generation = %d }", generation)))
				s.Apply(0)
				saved := runBash(t, s.Path(""), 0, "gpg --quiet --decrypt keys.gpg", recipient.keyring)
				if live := string(w.Secret().Data["keys"]); strings.TrimSpace(saved) != strings.TrimSpace(live) {
					t.Errorf("the backup of generation %d is not the live key", generation)
				}
				s.Plan(harness.Empty)
			}
		})
	}
}
