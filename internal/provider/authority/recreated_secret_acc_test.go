package authority_test

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// createEmptySecret creates the secret without a value and returns its ARN, which differs each
// time.
func createEmptySecret(t *testing.T, c *harness.Cloud) string {
	t.Helper()
	secret, err := c.Secrets.CreateSecret(t.Context(), &secretsmanager.CreateSecretInput{Name: &c.Name})
	if err != nil {
		t.Fatal(err)
	}
	return *secret.ARN
}

// forceDeleteSecret deletes the secret without a recovery window.
func forceDeleteSecret(t *testing.T, c *harness.Cloud) {
	t.Helper()
	now := true
	_, err := c.Secrets.DeleteSecret(t.Context(), &secretsmanager.DeleteSecretInput{
		SecretId: &c.Name, ForceDeleteWithoutRecovery: &now})
	if err != nil {
		t.Fatal(err)
	}
}

// A recreated secret has a new ARN, so it counts as a new store and receives the authority.
func TestAccWireAuthority_PublishesToRecreatedSecret(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir := c.Host()
	named := c.Name
	at := func(arn string) string {
		c.Name = arn
		defer func() { c.Name = named }()
		return c.In(c.Secret(), dir, "")
	}
	s := harness.NewSession(t, at(createEmptySecret(t, c)))
	s.Apply(0)
	forceDeleteSecret(t, c)
	s.Configure(at(createEmptySecret(t, c)))
	s.Apply(0)
	if c.PublishedFingerprint(c.Secret()) != c.Local(dir) {
		t.Error("the new secret does not hold the authority of the host")
	}
	s.Plan(harness.Empty)
}

// An imported authority already exists, so a misspelt store name must not cause a mint.
func TestAccWireAuthority_ImportWithWrongStoreNeverMints(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, fleet := c.Host(), c.Host()
		c.Mint(fleet, wirecerttest.Options{})
		c.PublishTo(p, fleet)
		id := "deployment=" + wirecerttest.Deployment + ",state_dir=" + dir + "," + p.Kind + "=" +
			map[string]string{harness.InSecretsManager: c.Name, harness.InParameterStore: c.Prefix}[p.Kind]
		misspelt := strings.NewReplacer(c.Name+`"`, c.Name+`x"`, c.Prefix+`"`, c.Prefix+`x"`).Replace(c.In(p, dir, ""))
		harness.Wants(t, harness.NewSession(t, misspelt+importOf(id)).Apply(harness.Refused), "There is no authority to adopt")
		if _, err := os.Stat(dir); err == nil {
			t.Error("something was made on the host")
		}
	})
}

// A resource tolerates only a deletion that the resource scheduled itself.
func TestAccWireAuthority_DeletionScheduledByOtherHostFailsPlan(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	const deletes = `deletion_policy = "delete_published"`
	dir, other := c.Host(), c.Host()
	retired := harness.NewSession(t, c.In(c.Secret(), dir, deletes))
	retired.Apply(0)
	if out, err := exec.Command("cp", "-a", dir, other).CombinedOutput(); err != nil {
		t.Fatal(errors.New(string(out)))
	}
	forceDeleteSecret(t, c)
	stays := harness.NewSession(t, c.In(c.Secret(), other, deletes))
	stays.Apply(0) // this resource now counts as a publisher too
	retired.Run(0, "destroy", "-auto-approve")
	harness.Wants(t, stays.Plan(harness.Refused), "restore-secret")
}
