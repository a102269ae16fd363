package harness

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/hashicorp/terraform-plugin-testing/terraform"
)

const SecretAddress = "billet_memberlist_secret.test"

// Says returns a pattern that matches an error with the parts in this order, however Terraform
// wraps its lines.
func Says(parts ...string) *regexp.Regexp {
	var pattern []string
	for _, part := range parts {
		words := strings.Fields(part)
		for i := range words {
			words[i] = regexp.QuoteMeta(words[i])
		}
		pattern = append(pattern, strings.Join(words, `[\s│]+`))
	}
	return regexp.MustCompile(`(?s)` + strings.Join(pattern, ".*"))
}

// PlanFails returns a pattern like that of Says, for the ExpectError of a step that must fail in
// its plan, before any apply. A PlanOnly step cannot test for such a failure, because its first
// plan does not refresh.
func PlanFails(parts ...string) *regexp.Regexp {
	return Says(append([]string{"Error running pre-apply plan"}, parts...)...)
}

func Body(code int, kind, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", kind)
		w.WriteHeader(code)
		_, _ = w.Write([]byte(text))
	}
}

func Status(code int, reason, details string) http.HandlerFunc {
	return Body(code, "application/json", fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","status":"Failure",
"message":"as the server says","reason":%q,"details":{%s},"code":%d}`, reason, details, code))
}

// Unknown is an HCL reference to the output of the resource that UnknownUntilApply declares.
const Unknown = "terraform_data.unknown.output.value"

// UnknownUntilApply declares a resource that gives Unknown the value of the HCL expression. The
// value is unknown in every plan that creates, changes or replaces terraform_data.unknown.
func UnknownUntilApply(expression string) string {
	return fmt.Sprintf(`
resource "terraform_data" "unknown" {
  input = { value = %s }
}
`, expression)
}

// HoldsKeys returns a check that the Secret holds exactly one KeyLine for each letter, in order.
func (w *Environment) HoldsKeys(letters string) func(*terraform.State) error {
	return func(*terraform.State) error {
		var want string
		for _, letter := range letters {
			want += KeyLine(string(letter))
		}
		if string(w.Secret().Data["keys"]) != want {
			return fmt.Errorf("the Secret does not hold the keys %s", letters)
		}
		return nil
	}
}
