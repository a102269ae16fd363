package kubeconfig

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

// The proxy URL and plugin arguments are plain strings that may contain credentials.
func TestSettings_NeverPrintCredentials(t *testing.T) {
	k := Settings{
		ProxyURL: "http://u:swordfish@p:1", Exec: &Exec{Args: []string{"--secret=swordfish"}},
	}
	encoded, _ := json.Marshal(k)
	for _, text := range []string{
		fmt.Sprintf("%v %+v %#v", k, k, k), fmt.Sprintf("%+v", &k), string(encoded),
		fmt.Sprintf("%+v", k.Exec),
	} {
		if leaktest.Shows(text, "swordfish") {
			t.Errorf("shown: %s", text)
		}
	}
}
