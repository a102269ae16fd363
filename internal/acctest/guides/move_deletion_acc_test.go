package guides_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

func TestAccStoresGuide_MoveToAnotherAccountDeletesOnlyTheOldSecret(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		d := newGuideDeployment(t)
		inNewAccount := exportOtherAccount(t, d.cloud)
		run := func(status int, block string) string {
			t.Helper()
			return runInSession(d.Session, status, in(inNewAccount+d.script(block)), d.environment()...)
		}
		const describe = "aws secretsmanager describe-secret --region eu-west-1 --output text --secret-id " + defaultSecret
		move := guideMove{newStore: "secrets_manager=" + defaultSecret, newRegion: "eu-west-1", oldRegion: "eu-west-1"}
		run(0, move.block(t, " publish "))
		arn := strings.TrimSpace(run(0, describe+" --query ARN"))
		move.newStore = "secrets_manager=" + arn
		d.Write("main.tf", strings.Replace(d.run(0, "cat main.tf"), ownAccount, otherAccount, 1))
		setExampleStore(d.Session, `store = { secrets_manager = { secret_id = "`+arn+`" } }`)
		harness.Wants(t, run(0, move.block(t, "terraform apply")), "Store will change",
			"old store, secrets_manager billet/"+d.id+"/node-wire-authority in region eu-west-1 of account "+ownAccount)

		deletion := move.block(t, "delete-secret")
		harness.Wants(t, run(1, deletion), wrongAccount)
		// The shell stays in the new account, for the plan that follows.
		run(0, strings.Replace(deletion, "moved && (\n", "moved && (\nexport AWS_ACCESS_KEY_ID=AKIDEXAMPLE\n", 1)+
			"terraform plan -detailed-exitcode")
		harness.WantsNot(t, d.run(0, describe+" --query DeletedDate"), "None")
	})
}

func TestAccStoresGuide_MoveStopsWhileThePlaybooksNameTheOldStore(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		d := newGuideDeployment(t)
		d.run(0, printedBlock(t, "controllers", "3. Adopt the authority", ">authority.json"))
		move := guideMove{newStore: "secrets_manager=" + defaultSecret, newRegion: "us-east-2"}
		d.run(0, move.block(t, " publish "))
		setInput(d.Session, "main.tf", `region = "us-east-2"`)
		// Pushing errored.tfstate after a failed save also leaves the new state without an export.
		d.Apply(0)

		// The real playbook would pass, because the old store still holds the authority.
		check := in("ansible-playbook() { echo playbook ran; }\n" + moveBlock(t, "--check"))
		harness.Wants(t, d.run(1, check), "authority.json differ")
		d.run(0, move.block(t, "terraform apply"))
		harness.Wants(t, d.run(0, check), "playbook ran")
	})
}

func TestAccStoresGuide_MoveOfABareResourceDeletesOnlyTheOldParameter(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	c := harness.NewCloud(t)
	host := c.Host()
	s := harness.NewSession(t, c.Provider("")+c.Authority(c.Parameter(), host, ""), harness.StartedByTerraform)
	s.Apply(0)
	s.Configure(c.Provider("") + c.Authority(c.Secret(), host, ""))
	page := manual.Guide(t, "stores").Section("Move to a different store")
	harness.Wants(t, runInSession(s, 0, page.Find("no such output, so only run `(.*?)`")), "Store will change",
		c.Prefix+"/node-wire-authority in region eu-west-1 of account "+ownAccount)
	harness.WantsNot(t, s.Apply(0), "Store will change")
	harness.Wants(t, runInSession(s, 0, page.Find("without that warning, .*? `(.*?)`")),
		"secrets_manager "+c.Name+" in region eu-west-1 of account "+ownAccount)

	deletion := awsAtEndpoint + strings.NewReplacer(page.Find("leave out `(.*?)`"), "", "OLD_PREFIX", c.Prefix,
		"OLD_REGION", "eu-west-1", "OLD_ACCOUNT", ownAccount).Replace(moveBlock(t, "delete-parameter"))
	harness.Wants(t, runInSession(s, 1, exportOtherAccount(t, c)+deletion, motoEnvironment(c)...), wrongAccount)
	runInSession(s, 0, deletion, motoEnvironment(c)...)
	if c.PublishedDocument(c.Parameter()) != "" {
		t.Error("the old parameter still holds the keys")
	}
	s.Plan(harness.Empty)
}

func TestAccGuides_ExportKeepsAHandWrittenFileWithoutTheOutput(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		const handWritten = `{"authority_deployment": "mine"}`
		f := harness.NewFleet(t)
		s := harness.NewSession(t, f.Config(f.Host(), ""), harness.StartedByTerraform)
		for _, guide := range []string{"stores", "ca-rotation", "ca-repair"} {
			s.Write("authority.json", handWritten)
			harness.Wants(t, runInSession(s, 1, in(manual.Guide(t, guide).CodeWith(">authority.json"))), "Apply complete")
			if got := runInSession(s, 0, "cat authority.json"); got != handWritten {
				t.Errorf("%s.md left %q in authority.json", guide, got)
			}
		}
	})
}

func TestAccStoresGuide_MoveKeepsAFileThatTheNewPathReaches(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		dir := t.TempDir()
		runBash(t, dir, 0, "mkdir share second && touch share/store.json second/store.json && ln -s share link")
		old := filepath.Join(dir, "share", "store.json")
		remove := func(status int, newPath string) string {
			t.Helper()
			return runBash(t, dir, status, in("moved() { true; }\n"+strings.NewReplacer(
				"OLD_PATH", paste.Quote(old), "NEW_PATH", newPath).Replace(moveBlock(t, "rm OLD_PATH"))))
		}
		for _, newPath := range []string{"~/link/store.json", "share/../share/store.json", "mistyped/store.json", "NEW_PATH"} {
			harness.Wants(t, remove(1, newPath), "Stop: ")
			_, err := os.Stat(old)
			failOn(t, err)
		}
		remove(0, "second/store.json")
		if _, err := os.Stat(old); !os.IsNotExist(err) {
			t.Errorf("the old file is still there: %v", err)
		}
	})
}
