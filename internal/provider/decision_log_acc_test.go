package provider_test

import (
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

func TestAccDecisionLog_LogsFailedWriteAsFailure(t *testing.T) {
	t.Parallel()
	for outcome, fault := range map[string]moto.Fault{
		"sent, outcome unknown": moto.LoseRequest("CreateSecret", 0),
		"sent and refused":      moto.Deny("CreateSecret"),
	} {
		c := harness.NewCloud(t)
		dir, _ := c.Publisher()
		s := harness.NewSession(t, c.Provider("max_retries = 0")+c.Authority(c.Secret(), dir, ""),
			harness.StartedByTerraform, "TF_LOG_PROVIDER=INFO", "TF_LOG_PATH=info.log")
		var sent atomic.Bool
		fault.When = func(*moto.Exchange) bool { sent.Store(true); return true }
		c.Proxy.Inject(fault, moto.Fault{Operation: "GetSecretValue",
			When: func(*moto.Exchange) bool { return sent.Load() && strings.Contains(outcome, "unknown") },
			Act:  moto.Deny("GetSecretValue").Act})
		s.Apply(1)
		log, err := os.ReadFile(s.Path("info.log"))
		failOn(t, err)
		line := regexp.MustCompile(`Decided.*step=apply.*`).FindString(string(log))
		harness.Wants(t, line, "action=fail")
		harness.Wants(t, line, `reason="`) // Terraform gives a value with line breaks lines of its own.
		harness.Wants(t, line, `writes="`+outcome+`"`)
	}
}
