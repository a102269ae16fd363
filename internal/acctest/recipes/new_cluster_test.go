package recipes_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// newCluster stands in for a cloud's cluster, whose address is unknown until apply. Its creation
// writes the file "created". host is the provider's argument.
func newCluster(e *harness.Endpoint, host string) string {
	return e.TestResource("") + fmt.Sprintf(`
resource "terraform_data" "cluster" {
  input = %q
  provisioner "local-exec" { command = "echo >created" }
}
provider "billet" {
  kubernetes = {
    %s
    cluster_ca_certificate = %q
    token                  = %q
  }
}
`, e.RecordingProxy.URL, host, e.RecordingProxy.CA, e.Account.Token)
}

func TestAccNewCluster_SecondApplySucceeds(t *testing.T) {
	t.Parallel()
	for name, notReady := range map[string]http.HandlerFunc{
		"endpoint":   harness.Body(http.StatusBadGateway, "text/plain", "no backend"),
		"credential": harness.Status(http.StatusUnauthorized, "Unauthorized", ""),
		"access":     denyRead,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := harness.NewEndpoint(t)
			e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
				notReady(w, r)
				return true
			})
			s := harness.NewSession(t, newCluster(e, "host = terraform_data.cluster.output"))
			harness.Wants(t, s.Apply(harness.Refused), "recipes.md#")
			e.RecordingProxy.Intercept(nil)
			harness.Wants(t, s.Apply(0), "1 added, 0 changed, 0 destroyed")
			s.Plan(harness.Empty)
		})
	}
}

var denyRead = harness.Body(http.StatusForbidden, "application/json", `{"kind":"Status","apiVersion":"v1",
"status":"Failure","reason":"Forbidden","code":403,"message":"User \"ci\" cannot get resource \"secrets\""}`)

// The delay is shorter than the recipe's wait, so a slow machine cannot fail the test.
func TestAccRecipe_WaitsForNewCluster(t *testing.T) {
	t.Parallel()
	acctest.RequirePeers(t, acctest.PeerTime)
	e := harness.NewEndpoint(t)
	blocks := recipe(t, "Wait for a new cluster")
	wait := strings.NewReplacer("aws_eks_cluster.this.endpoint", "terraform_data.cluster.output",
		"aws_eks_access_policy_association.terraform", "terraform_data.cluster").
		Replace(replace(t, blocks[0], `"60s"`, `"4s"`))
	s := harness.NewSession(t, newCluster(e, blocks[1])+wait, harness.StartedByTerraform)
	e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		created, err := os.Stat(s.Path("created"))
		early := err != nil || time.Since(created.ModTime()) < 3*time.Second
		if early {
			denyRead(w, r)
		}
		return early
	})
	s.Apply(0)
	s.Plan(harness.Empty)
	e.Remove()
	harness.Wants(t, s.Plan(harness.Refused), "Memberlist Secret is missing")
}
