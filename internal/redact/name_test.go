package redact_test

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

func TestName_HidesOnlyNamesThatAreLongOrMayBeKeys(t *testing.T) {
	for _, name := range []string{
		"", "team", "org:cost-center", "CostCenter", "Cost Center 4711", "app.kubernetes.io/managed-by",
		"kubernetes.io/service-account-name", "ORG_BUSINESS_UNIT_OWNER_NAME",
	} {
		if got := redact.Name(name); got != name {
			t.Errorf("%q became %q", name, got)
		}
	}
	hidden := []string{strings.Repeat("word ", 13), "abcdefg/hijklmn+opqrsw==", "Zk3vQ8m/Tx1Wp9r-Lc2yHw"}
	for _, size := range []int{16, 24, 32} {
		hidden = append(hidden, base64.StdEncoding.EncodeToString(key[:size]), hex.EncodeToString(key[:size]),
			"example.com/"+base64.RawURLEncoding.EncodeToString(key[:size]),
			strings.ReplaceAll(fmt.Sprintf("% X", key[:size]), " ", ":"))
	}
	for _, name := range hidden {
		if got := redact.Name(name); got != redact.Placeholder {
			t.Errorf("%q is shown", got)
		}
	}
}
