package setting_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

func TestSecret_IsNeverPrinted(t *testing.T) {
	const text = "swordfish-swordfish"
	secret := setting.NewSecret(text)
	type holder struct{ hidden setting.Secret }
	things := []any{
		secret, &secret, holder{secret}, &holder{secret}, []setting.Secret{secret},
		map[string]setting.Secret{"k": secret},
		kubeconfig.Exec{Env: map[string]setting.Secret{"k": secret}},
		kubeconfig.Settings{Token: secret, Password: secret, ClientKey: secret},
		struct{ k kubeconfig.Settings }{kubeconfig.Settings{Token: secret}},
	}
	for _, thing := range things {
		for _, verb := range []string{
			"%v", "%+v", "%#v", "%s", "%q", "%x", "%X", "%d", "%p", "%T", "%t", "%10.3s", "%w", "%!",
		} {
			if got := fmt.Sprintf(verb, thing); leaktest.Shows(got, text) {
				t.Errorf("%s of %T shows the secret: %s", verb, thing, got)
			}
		}
		encoded, _ := json.Marshal(thing)
		var logged bytes.Buffer
		slog.New(slog.NewTextHandler(&logged, nil)).Info("x", "thing", thing)
		slog.New(slog.NewJSONHandler(&logged, nil)).Info("x", "thing", thing)
		if leaktest.Shows(string(encoded)+logged.String(), text) {
			t.Errorf("an encoder shows the secret in a %T", thing)
		}
	}
	if secret.Reveal() != text {
		t.Error("Reveal returns another text")
	}
}

func TestNewSecret_EmptyStringIsUnset(t *testing.T) {
	if setting.NewSecret("").IsSet() || setting.NewSecret("") != (setting.Secret{}) ||
		(setting.Secret{}).Reveal() != "" {
		t.Error("the empty text is a set Secret")
	}
}
