package kube

import (
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// The AWS CLI signs the token locally, and sends no request.
func TestPrintedEKSLogins_WorkWithATextProfile(t *testing.T) {
	programs.Require(t, "aws")
	config := connecttest.WriteFile(t, t.TempDir(), "config", "[default]\noutput = text\nregion = eu-west-1\n"+
		"aws_access_key_id = AKIDTEXT\naws_secret_access_key = x\n")
	asWords := strings.NewReplacer(`"`, "", ",", " ", "var.region", "eu-west-1")
	for _, page := range []string{
		"docs/guides/connections.md", "examples/ci/cloud-login/main.tf", "examples/fleet/clusters.tfvars.example",
	} {
		arguments := asWords.Replace(manual.Read(t, page).Find(`"eks", "get-token"[^\]]*`))
		login := programs.Command(t, "aws", strings.Fields(arguments)...)
		login.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "AWS_CONFIG_FILE=" + config,
			"AWS_SHARED_CREDENTIALS_FILE=" + config, "AWS_EC2_METADATA_DISABLED=true"}
		reply, err := login.Output()
		if _, problem := parseReply(reply, testGroup+"v1beta1"); err != nil || problem != "" {
			t.Errorf("%s: %s (%v)", page, problem, err)
		}
	}
}
