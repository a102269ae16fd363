package provider_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/aws/aws-sdk-go-v2/config"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// The test starts its own binary on a developer's account, because the account is hidden at start-up.
func TestSuite_IgnoresDevelopersUmaskAndAWSSettings(t *testing.T) {
	t.Parallel()
	const isChild = "BILLET_TEST_ACCOUNT_CHILD"
	if os.Getenv(isChild) != "" {
		loaded, err := config.LoadDefaultConfig(t.Context())
		if err != nil || loaded.BaseEndpoint != nil || loaded.Region != "" {
			t.Errorf("the SDK read the developer's AWS settings: region %q, error %v", loaded.Region, err)
		}
		harness.NewFleet(t).Publisher() // fails in a group-writable directory
		return
	}
	home := t.TempDir()
	dir := filepath.Join(home, ".aws")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	connecttest.WriteFile(t, dir, "credentials", "[default]\nregion = us-west-2\n")
	path := connecttest.WriteFile(t, dir, "config", "[default]\nendpoint_url = https://aws.invalid\n")
	for _, variable := range []string{"AWS_PROFILE=", "AWS_PROFILE=dev", "AWS_CONFIG_FILE=" + path} {
		child := programs.Command(t, "sh", "-c", programs.UserUmask+`exec "$0" "$@"`,
			os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = []string{isChild + "=1", "TF_ACC=1", "HOME=" + home, "TMPDIR=" + t.TempDir(), variable}
		output, _ := child.CombinedOutput()
		harness.Wants(t, string(output), "--- PASS")
	}
}
