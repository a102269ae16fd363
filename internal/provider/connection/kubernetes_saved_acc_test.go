package connection_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

const savedKubeconfig = `kubernetes = { config_path = "saved" }`

func TestAccKubeconfig_SavedWithoutRawNamesTheFlag(t *testing.T) {
	t.Parallel()
	programs.Require(t, "kubectl")
	e, dir := harness.NewEndpoint(t), t.TempDir()
	proxy := e.RecordingProxy
	tokenOnly := strings.Replace(connecttest.Kubeconfig("c", proxy.URL, "", e.Account.Token),
		`certificate-authority-data: ""`, "certificate-authority: "+connecttest.WriteFile(t, dir, "ca.pem", proxy.CA), 1)
	for finding, original := range map[string]string{
		"client-certificate-data":    e.Kubeconfig,
		"certificate-authority-data": connecttest.WriteFile(t, dir, "ca", connecttest.Kubeconfig("c", proxy.URL, proxy.CA, e.Account.Token)),
		"does not accept":            connecttest.WriteFile(t, dir, "token", tokenOnly),
	} {
		t.Run(finding, func(t *testing.T) {
			s := harness.NewSession(t, e.TestResource(savedKubeconfig))
			save := func(flags ...string) {
				text, err := exec.CommandContext(t.Context(), "kubectl",
					append([]string{"config", "view", "--kubeconfig", original}, flags...)...).Output()
				if err != nil {
					t.Fatal(err)
				}
				s.Write("saved", string(text))
			}
			save()
			harness.Wants(t, s.Plan(harness.Refused), finding, "kubectl config view --raw")
			save("--raw")
			s.Plan(harness.Changes)
		})
	}
}

func TestAccKubeconfig_BadBase64NamesTheField(t *testing.T) {
	t.Parallel()
	const content = "c2VjcmV0LWtleS1tYXRlcmlhbC03UXg"
	s := harness.NewSession(t, harness.NewEnvironment(t).TestResource(savedKubeconfig))
	for place, text := range map[string]string{
		"certificate-authority-data in entry 1 of clusters": "clusters: [{name: k, cluster: {certificate-authority-data: " + content + "}}]",
		"client-key-data in entry 2 of users":               "users:\n- name: a\n- name: b\n  user:\n    client-key-data: YWJj\n      " + content + "=",
		"client-certificate-data in entry 1 of users":       `{"users": [{"name": "a", "user": {"client-certificate-data": "-----BEGIN CERTIFICATE-----\n` + content + `"}}]}`,
	} {
		s.Write("saved", text)
		output := s.Plan(harness.Refused)
		harness.Wants(t, output, "invalid base64", place)
		harness.WantsNot(t, output, "duplicate")
		leaktest.WantNone(t, output, content)
	}
}
