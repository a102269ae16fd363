package modules_test

import (
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// pastedRelease is the last release whose guide had users paste the resource and the policy.
const pastedRelease = "78ca4f4b"

// edit replaces the pattern, which must match, in one of the session's files.
func edit(s *harness.Session, file, pattern, replacement string) {
	s.T.Helper()
	text, err := os.ReadFile(s.Path(file))
	must(s.T, err)
	expression := regexp.MustCompile("(?ms)" + pattern)
	if !expression.Match(text) {
		s.T.Fatalf("%s has no match for %s", file, pattern)
	}
	s.Write(file, expression.ReplaceAllLiteralString(string(text), replacement))
}

// applyPastedRelease follows that release's guide with that release's files and provider, which come
// from the git history.
func applyPastedRelease(s *harness.Session, role string) {
	t, mirror := s.T, s.T.TempDir()
	programs.Require(t, "git", "tar")
	shell(t, t.TempDir(), `git -C "$1" archive "$2" | tar -x
go build -buildvcs=false -ldflags "-s -w" -o "$3" .
cp examples/controllers/*.{tf,hcl} "$4"`, acctest.Root(), pastedRelease, acctest.ProviderBinary(mirror), s.Path(""))
	edit(s, "access.tf", "ROLE", role)

	stop, err := s.Terraform().Serve(mirror)
	must(t, err)
	defer func() { must(t, stop()) }()
	s.Run(0, "init")
	s.Apply(0)
	s.Write("authority.json", string(output[json.RawMessage](s, "ansible_vars")))
	guards, err := os.ReadFile(s.Path("guards.hcl"))
	must(t, err)
	edit(s, "main.tf", `"this" \{\n`, "\"this\" {\n"+string(guards))
	s.Apply(0)
}

func TestAccCompatUpgrade_MovesPastedConfigurationWithoutChange(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	if acctest.UnderOpenTofu() {
		t.Skip("the released provider is served under its address on Terraform's registry")
	}
	const role = "pasted"
	c, id := harness.NewCloud(t), strings.Repeat("c", 32)
	iam(t, c, "create-role", "--role-name", role, "--assume-role-policy-document", "{}")
	variables := append(motoEnvironment(c), harness.StartedByTerraform)
	s := harness.NewSession(t, "", variables...)
	s.Write("terraform.tfvars", `deployment = "`+id+`"`)
	applyPastedRelease(s, role)
	before := output[map[string]string](s, "ansible_vars")

	s.SetEnv(variables...) // returns to this checkout's provider
	s.Run(0, "init")
	s.Plan(harness.Empty)

	edit(s, "main.tf", "^resource .*", "")
	edit(s, "controllers.tf", "^# Read from the resource.*", "")
	edit(s, "access.tf", "^variable .*?^}|^data .*", "")
	blocks := manual.Read(t, "UPGRADING.md").Section("Move to the modules").Code("terraform")
	s.Write("modules.tf", acctest.WithLocalModules(strings.NewReplacer("ID", id, "ROLE", role,
		"FINGERPRINT", before["authority_fingerprint"]).Replace(strings.Join(blocks, ""))))
	s.Run(0, "init")
	harness.Wants(t, s.Apply(0), "has moved to", "has moved to", "0 added, 0 changed, 0 destroyed")
	if after := output[map[string]string](s, "ansible_vars"); !maps.Equal(after, before) {
		t.Errorf("ansible_vars changed from %v to %v", before, after)
	}
	s.Plan(harness.Empty)
}
