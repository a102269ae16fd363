package scenarios_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-log/tflogtest"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// The log of an unattended run must explain what happened and why, and contain no part of a secret.
func TestLog_RecordsDecisionsAndRequestsWithoutSecrets(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	ctx := tflogtest.RootLogger(t.Context(), &log)
	env := newEnvironment(t, t.TempDir())
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{
		secretBlock(env.root), authorityIn("secrets_manager", "secret_id", "fleet")(env.root),
	}})
	empty := env.cluster.Snapshot()
	state, diags := env.core.Run(ctx, config, terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	secret := env.cluster.Secret("kube-system", "antrea-memberlist-keys")
	document, _ := env.account.Value(awssim.SecretsManager, "eu-west-1", "fleet")
	redactor := redact.New(providerToken, providerSecretKey, string(secret.Data["keys"]))
	redactor.AddStoreValue(document)
	env.cluster.Restore(empty)
	if _, diags = env.core.Plan(ctx, config, state, terraform.Options{}); !diags.HasError("Memberlist Secret is missing") {
		t.Error("a key that is gone is made anew")
	}

	entries, err := tflogtest.MultilineJSONDecode(bytes.NewReader(log.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	decided, requests := map[string]int{}, 0
	for _, entry := range entries {
		switch entry["@message"] {
		case "Decided":
			decided[entry["@level"].(string)+" "+entry["step"].(string)+" "+entry["action"].(string)]++
			if entry["action"] == "refuse" && (!strings.HasPrefix(entry["accepted"].(string), "SHA256:") ||
				!strings.Contains(entry["reason"].(string), "gone")) {
				t.Errorf("%v", entry)
			}
		case "Request":
			requests++
		}
	}
	for _, want := range []string{"info plan provide", "info apply provide", "info plan mint",
		"info apply mint", "info plan refuse", "info plan hold"} {
		if decided[want] == 0 {
			t.Errorf("%q is not in the log: %v", want, decided)
		}
	}
	sent := 0
	for _, count := range env.net.Tally().Requests {
		sent += count
	}
	if requests != sent {
		t.Errorf("%d requests in the log, and %d were sent", requests, sent)
	}
	if redactor.Holds(log.String()) {
		t.Errorf("a secret is in the log: %s", redactor.Clean(log.String()))
	}
}
