package guides_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// login imitates the credential plugins of EKS, GKE and AKS. It checks each plugin's arguments, and
// prints an ExecCredential in the requested API version.
const login = `#!/bin/sh
case "${0##*/} $*" in
"aws eks get-token --cluster-name c --region r --output json") ;;
"gke-gcloud-auth-plugin ") ;;
"kubelogin get-token --login workloadidentity --server-id "????????-????-????-????-????????????) ;;
*) echo "not as it is called: ${0##*/} $*" >&2; exit 2 ;;
esac
version=$(printf %%s "$KUBERNETES_EXEC_INFO" | sed 's/.*"apiVersion":"\([^"]*\)".*/\1/')
printf '{"kind":"ExecCredential","apiVersion":"%%s","spec":{},"status":{"token":"%s"}}' "$version"
`

func TestAccCloudLoginExample_WorksWithEachCredentialPlugin(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	programs := t.TempDir()
	for _, name := range []string{"aws", "gke-gcloud-auth-plugin", "kubelogin"} {
		text := fmt.Sprintf(login, e.Account.Token)
		if err := os.WriteFile(filepath.Join(programs, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	s := harness.Example(t, "ci/cloud-login", "", []string{
		"PATH=" + programs + string(os.PathListSeparator) + os.Getenv("PATH"), "TF_VAR_host=" + e.RecordingProxy.URL,
		"TF_VAR_ca=" + base64.StdEncoding.EncodeToString([]byte(e.RecordingProxy.CA)), "TF_VAR_cluster=c",
		"TF_VAR_region=r", "TF_VAR_namespace=" + e.Namespace,
	})
	s.Run(0, "apply", "-auto-approve", "-var=cloud=eks")
	before := e.Secret()
	for _, cloud := range []string{"gke", "aks"} {
		s.Run(harness.Empty, "plan", "-detailed-exitcode", "-var=cloud="+cloud)
	}
	e.Unchanged(before)
	s.LeaksNothing([]byte(e.Account.Token))
}

// The kubelet renews the token during the apply, and the API server then rejects the old token.
func TestAccPodExample_ContinuesWithRenewedToken(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	pod := t.TempDir()
	put := func(name, text string) {
		if err := os.WriteFile(filepath.Join(pod, name), []byte(text), 0o600); err != nil {
			t.Error(err)
		}
	}
	put("ca.crt", e.RecordingProxy.CA)
	put("token", e.Account.Token)
	renewed := ""
	e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPost || r.Header.Get("Authorization") != "Bearer "+e.Account.Token {
			return false
		}
		renewed = e.Account.NewToken(t)
		put("token", renewed)
		harness.Status(http.StatusUnauthorized, "Unauthorized", "")(w, r)
		return true
	})
	address, err := url.Parse(e.RecordingProxy.URL)
	if err != nil {
		t.Fatal(err)
	}
	variables := map[string]string{
		"KUBERNETES_SERVICE_HOST": address.Hostname(), "KUBERNETES_SERVICE_PORT": address.Port(),
	}
	server := provider.NewForTest(provider.Options{PodDirectory: pod, Lookup: func(name string) (string, bool) {
		text, found := variables[name]
		return text, found
	}})
	config := strings.NewReplacer("billetdev/billet", "hashicorp/billet", // where the framework serves it
		`"kube-system"`, fmt.Sprintf("%q", e.Namespace)).Replace(acctest.ExampleText(t, "ci/in-a-pod/main.tf"))
	resource.Test(t, resource.TestCase{
		ProtoV6ProviderFactories: map[string]func() (tfprotov6.ProviderServer, error){
			"billet": func() (tfprotov6.ProviderServer, error) { return server(), nil },
		},
		Steps: []resource.TestStep{{Config: config, Check: resource.TestCheckResourceAttr(
			"billet_memberlist_secret.antrea", "origin", "created")}},
	})
	if renewed == "" || harness.Wrote(e.RecordingProxy) != 2 {
		t.Errorf("%d writes, and a token was renewed: %t", harness.Wrote(e.RecordingProxy), renewed != "")
	}
}

func TestAccGitHubActionsExample_ReadsWithJobToken(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir := c.Host()
	print := c.Mint(dir, wirecerttest.Options{})
	c.PublishTo(c.Secret(), dir)
	token := filepath.Join(t.TempDir(), "token")
	const job = "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJyZXBvOm8vbiJ9.Zk3vQ8mTx1Wp9rLc2yHd7Bf6nXs4"
	if err := os.WriteFile(token, []byte(job), 0o600); err != nil {
		t.Fatal(err)
	}
	variables := []string{
		"TF_VAR_role=arn:aws:iam::123456789012:role/check", "TF_VAR_token_file=" + token,
		"TF_VAR_deployment=" + wirecerttest.Deployment, "TF_VAR_secret_name=" + c.Name,
		"AWS_ENDPOINT_URL=" + c.Proxy.URL,
	}
	s := harness.Example(t, "ci/github-actions", "", variables)
	c.Proxy.Forget()
	if said := s.Run(0, "apply", "-auto-approve"); !strings.Contains(said, print) {
		t.Errorf("%s is not in: %s", print, said)
	}
	if calls := c.Proxy.Calls(); len(calls) == 0 || calls[0] != "AssumeRoleWithWebIdentity" {
		t.Errorf("asked %v", calls)
	}
	for _, call := range c.Proxy.Calls() {
		if !slices.Contains([]string{"AssumeRoleWithWebIdentity", "GetCallerIdentity", "GetSecretValue", "DescribeSecret"}, call) {
			t.Errorf("the apply sent %s, which the adopt-only policy denies", call)
		}
	}
	harness.Wants(t, acctest.ExampleText(t, "ci/github-actions/workflow.yaml"),
		`BILLET_AWS_METADATA_ONLY: "true"`, "terraform plan -detailed-exitcode -lock=false", "terraform apply -auto-approve")
	s.SetEnv(slices.Concat(harness.Logged, variables, []string{"BILLET_AWS_METADATA_ONLY=true"})...)
	c.Proxy.Inject(moto.Deny("GetSecretValue"))
	s.Plan(harness.Empty, "-lock=false")
	c.Put("other", "AWSCURRENT")
	harness.Wants(t, s.Plan(harness.Refused, "-lock=false"), "Secret version changed")
	s.LeaksNothing([]byte(job))
}
