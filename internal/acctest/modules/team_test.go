package modules_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

const createHeading = "1. Create the authority"

// inOwnClone returns a replacer that points printed calls at a clone, as the install guide describes.
// The clone's latest commit has no modules, so a call works only if it names the earlier commit.
func inOwnClone(t *testing.T, replacements ...string) *strings.Replacer {
	t.Helper()
	page, clone := manual.Guide(t, "install").Section("The modules"), strings.TrimPrefix(gitRepository(t), "file://")
	shell(t, clone, `unset "${!GIT_@}"; export GIT_CONFIG_GLOBAL=/dev/null
`+page.Find("`(git rev-parse.*?)`")+` >commit
git rm -r modules; git -c user.name=test -c user.email=test@example.com commit -m later`)
	commit, err := os.ReadFile(filepath.Join(clone, "commit"))
	must(t, err)
	return strings.NewReplacer(append(replacements, "COMMIT", strings.TrimSpace(string(commit)),
		page.Find(`git::(\S+)//modules`), strings.Replace(page.Find("`(file://.*?)`"), "CHECKOUT", clone, 1))...)
}

func TestAccGuides_CallsLoadFromGitBesideBilletsOwnModule(t *testing.T) {
	t.Parallel()
	values := inOwnClone(t)
	for _, page := range []manual.Page{
		manual.Guide(t, "controllers").Section(createHeading),
		manual.Guide(t, "controllers").Section("Add a second deployment"),
		manual.Guide(t, "take-over").Section("billet"),
	} {
		s := harness.NewSession(t, "")
		must(t, os.Mkdir(s.Path("billet"), 0o700))
		s.Write("billet/main.tf", "")
		s.Configure(values.Replace(strings.Join(page.Code("terraform"), "")) + `module "billet" { source = "./billet" }`)
		harness.Wants(t, s.Run(0, "get"), "Downloading git::file://", "Downloading git::file://")
	}
}

// switchToForEach applies the guide's set-up, and then its blocks for for_each. adapt edits each configuration.
func switchToForEach(t *testing.T, c *harness.Cloud, adapt func(string) string) {
	t.Helper()
	guide, values := manual.Guide(t, "controllers"), inOwnClone(t, "ID", harness.DeploymentFor(c.Name))
	printed := func(heading string) string {
		return values.Replace(adapt(strings.Join(guide.Section(heading).Code("terraform"), "")))
	}
	s := harness.NewSession(t, printed(createHeading), append(motoEnvironment(c), harness.StartedByTerraform)...)
	s.Apply(0)
	fingerprint := output[map[string]string](s, "ansible_vars")["authority_fingerprint"]
	edit(s, "main.tf", "^  deployment ", pin(fingerprint)+"\ndeployment ")
	s.Apply(0)

	edit(s, "main.tf", "^(module|output) .*?^}", "")
	s.Write("calls.tf", strings.Replace(printed("Switch to for_each"), "FINGERPRINT", fingerprint, 1))
	s.Run(0, "init")
	harness.Wants(t, s.Apply(0), "has moved to", guide.Find("`(0 to add.*?)`"))
	s.Plan(harness.Empty)
}

func TestAccAuthority_SwitchesToForEachWithoutChange(t *testing.T) {
	t.Parallel()
	needsAWSProvider := regexp.MustCompile(`(?ms)^(provider "aws"|module "billet_access") .*?^}`)
	switchToForEach(t, harness.NewCloud(t), func(text string) string { return needsAWSProvider.ReplaceAllString(text, "") })
}

func TestAccCompatAccess_SwitchesToForEachWithoutChange(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	const role = "switching"
	c := harness.NewCloud(t)
	iam(t, c, "create-role", "--role-name", role, "--assume-role-policy-document", "{}")
	switchToForEach(t, c, strings.NewReplacer("ROLE", role).Replace)
}
