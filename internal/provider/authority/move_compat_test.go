package authority_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

var captureAWS = flag.Bool("capture-aws", false, "rewrite testdata/aws from hashicorp/aws")

// The sources share a configuration because each command with hashicorp/aws takes seconds.
func TestAccCompatWireAuthority_MovedFromAWSProviderWritesNothing(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	var stored, writeOnly []awsSource
	for _, source := range awsSources {
		if source.writeOnly() {
			writeOnly = append(writeOnly, source)
		} else {
			stored = append(stored, source)
		}
	}
	t.Run("document in state", func(t *testing.T) {
		moveFromAWS(t, harness.NewSession(t, ""), stored)
	})
	t.Run("write-only document", func(t *testing.T) {
		s := harness.NewSession(t, "")
		s.SkipBelow(tfversion.Version1_11_0, "a write-only argument")
		moveFromAWS(t, s, writeOnly)
	})
}

func TestAccCompatImportGuide_HandOverAndMigrateBackKeepParameter(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	const oldAddress = parameterType + ".authority"
	guide := manual.Guide(t, "import")
	m := newAWSMove(t, awsSourcesNamed("parameter")[0])
	c := m.cloud
	oldResource := func(more string) string {
		return fmt.Sprintf("\nresource %q \"authority\" {\n%s\n%s\n}\n", parameterType, m.fill(m.arguments), more)
	}
	newResource := c.Provider("") + c.Authority(m.store, m.dir, "mint_if_absent = false\npublish_rotations = true") + "\n"
	s := harness.NewSession(t, "", awsProviderEnvironment(c)...)
	s.RequireRemoved()
	s.Configure(oldResource(""))
	s.Run(0, "init")
	s.Apply(0)
	s.Configure(oldResource("") + newResource)
	s.Run(0, "init")
	s.Apply(0)
	privateKey := harness.KeyOf(t, m.dir)[0]
	if !leaktest.Shows(s.State(), privateKey) {
		t.Fatal("the old resource left no key in the state")
	}

	untouched := m.untouched(t)
	removed := guide.Section("Hand over from a different provider").CodeWith("removed {")
	s.Configure(newResource + strings.Replace(removed, "kubernetes_secret_v1.memberlist", oldAddress, 1))
	harness.Wants(t, s.Apply(0), oldAddress, "0 added, 0 changed, 0 destroyed")
	s.Plan(harness.Empty)
	untouched()
	m.checkState(t, s, harness.Authority)
	leaktest.WantNone(t, s.State(), privateKey)

	// After a rotation, the old resource's configured value is an outdated authority.
	_, rotated := c.Rotate(m.dir)
	s.Apply(0)
	s.Run(0, "state", "rm", harness.Authority)
	ignoreChanges := guide.Section("Migrate back").Find("AWS resource `(.*?)`")
	s.Configure(oldResource("lifecycle { "+ignoreChanges+" }") +
		fmt.Sprintf("import {\nto = %s\nid = \"%s/node-wire-authority\"\n}\n", oldAddress, c.Prefix))
	s.Run(0, "init")
	harness.Wants(t, s.Apply(0), "1 imported, 0 added, 0 changed, 0 destroyed")
	if got := c.PublishedFingerprint(m.store); got != rotated {
		t.Errorf("the parameter holds %s, want the rotated authority %s", got, rotated)
	}
}

// awsProviderEnvironment points hashicorp/aws at the cloud's proxy.
func awsProviderEnvironment(c *harness.Cloud) []string {
	return []string{
		"AWS_ENDPOINT_URL=" + c.Proxy.URL, "AWS_REGION=" + harness.TestRegion,
		"AWS_ACCESS_KEY_ID=AKIDPEER", "AWS_SECRET_ACCESS_KEY=peer-secret",
		"AWS_EC2_METADATA_DISABLED=true",
	}
}

func moveFromAWS(t *testing.T, s *harness.Session, sources []awsSource) {
	s.RequireMoves()
	c := harness.NewCloud(t)
	before, after := "", c.Provider("")
	var moves []awsMove
	for _, source := range sources {
		m := newAWSMove(t, source)
		m.cloud.Proxy = c.Proxy
		moves = append(moves, m)
		before += fmt.Sprintf("resource %q %q {\n%s\n}\n", m.resourceType, m.name, m.fill(m.arguments))
		after += strings.Replace(c.Authority(m.store, m.dir, ""), `"test"`, `"`+m.name+`"`, 1) +
			fmt.Sprintf("\nmoved {\nfrom = %s.%s\nto = billet_wire_authority.%[2]s\n}\n",
				m.resourceType, m.name)
	}
	environment := awsProviderEnvironment(c)
	s.SetEnv(environment...)
	s.Configure(before)
	s.Run(0, "init")
	s.Apply(0)
	for _, m := range moves {
		if *captureAWS {
			m.capture(t, s.State())
		}
		defer m.untouched(t)()
	}

	s.SetEnv(append(environment, harness.Logged...)...)
	s.Configure(after)
	plan := s.Plan(harness.Changes)
	harness.Wants(t, plan, fmt.Sprintf("0 to add, %d to change, 0 to destroy", len(moves)))
	harness.WantsNot(t, plan, "Warning")
	s.ApplySaved(0, "-backup=-") // the backup would be the source's state
	s.Run(0, "init")             // unlocks hashicorp/aws, which every command would checksum
	s.Plan(harness.Empty)
	for _, m := range moves {
		m.checkState(t, s, "billet_wire_authority."+m.name)
		s.LeaksNothing(m.privateKeys(t)...)
	}
}

// capture writes the source's attributes to its fixture.
func (m awsMove) capture(t *testing.T, stateFile string) {
	t.Helper()
	for _, p := range m.placeholders() {
		if p.value != "" {
			stateFile = strings.ReplaceAll(stateFile, p.value, p.name)
		}
	}
	var state struct {
		Resources []struct {
			Name      string
			Instances []struct{ Attributes json.RawMessage }
		}
	}
	if err := json.Unmarshal([]byte(stateFile), &state); err != nil {
		t.Fatal(err)
	}
	for _, resource := range state.Resources {
		if resource.Name != m.name {
			continue
		}
		var text bytes.Buffer
		if err := json.Indent(&text, resource.Instances[0].Attributes, "", "  "); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(m.fixture(), append(text.Bytes(), '\n'), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
