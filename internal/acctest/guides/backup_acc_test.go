package guides_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// Each test here reads only the backup guide, and runs its blocks in the printed order.

// stepsOf joins the shell blocks under a heading of the backup guide.
func stepsOf(t *testing.T, heading string) string {
	t.Helper()
	return "set -e\n" + strings.Join(manual.Guide(t, "backup").Chapter(heading).Code("shell"), "")
}

func TestAccJourney_BacksUpGossipKeyFromOnePage(t *testing.T) {
	t.Parallel()
	programs.Require(t, "kubectl", "openssl")
	recipient, w, dir := newRecipient(t), harness.NewEnvironment(t), t.TempDir()
	w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	const heading = "Back up the gossip key"
	page := manual.Guide(t, "backup").Chapter(heading)
	script := `printf %s "$PUBLIC_KEY" >ops.asc` + "\n" + strings.Replace(page.Find("`(kubectl config [^`]+)`"), "NAME", "test", 1) +
		"\n" + strings.ReplaceAll(stepsOf(t, heading), "kube-system", w.Namespace)
	printed := runBash(t, dir, 0, script, "KUBECONFIG="+w.Kubeconfig, "PUBLIC_KEY="+recipient.publicKey, newKeyring(t))
	harness.Wants(t, printed, strings.NewReplacer("SHA256:Zh...", harness.Fingerprint("a"), "prod", "test").Replace(page.Code("text")[0]))
	if got := runBash(t, dir, 0, "gpg --quiet --decrypt antrea-memberlist-keys.gpg", recipient.keyring); got != string(w.Secret().Data["keys"]) {
		t.Error("the backup does not hold the Secret's keys")
	}
}

func TestAccJourney_BacksUpAuthorityFromOnePage(t *testing.T) {
	t.Parallel()
	recipient, c := newRecipient(t), harness.NewCloud(t)
	host := c.Host()
	fingerprint := c.Mint(host, wirecerttest.Options{})
	c.PublishTo(c.Secret(), host)
	const heading = "Back up the authority"
	blocks := manual.Guide(t, "backup").Chapter(heading).Code("terraform")
	store := strings.Replace(blocks[1], "billet/${var.deployment}/node-wire-authority", c.Name, 1)
	s := harness.NewSession(t, regexp.MustCompile(`(?m)^  store = \{.*\n`).ReplaceAllLiteralString(blocks[0], store),
		harness.StartedByTerraform)
	s.SkipBelow(tfversion.Version1_10_0, "ephemeral resources")
	s.Write("ops.asc", recipient.publicKey)
	steps := strings.Replace(stepsOf(t, heading), "=ID", "="+wirecerttest.Deployment, 1)
	for earlierBackups := range 2 {
		printed := runInSession(s, 0, steps+`echo "earlier: $(find . -name '*.gpg.*' | grep -c .)"`,
			append(motoEnvironment(c), recipient.keyring)...)
		harness.Wants(t, printed, "Apply complete", fingerprint, fmt.Sprint("earlier: ", earlierBackups))
	}
	s.LeaksNothing(harness.KeyOf(t, host)...)
}
