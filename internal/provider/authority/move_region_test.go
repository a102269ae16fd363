package authority

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// The source's provider may use a different region. Unless the move records that region, no plan
// would show that the store changes.
func TestMoveState_KeepsRegion(t *testing.T) {
	const secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:fleet-AbCdEf"
	for name, c := range map[string]struct {
		moved movedAuthority
		want  string
	}{
		"parameter": {decodeParameterState(lifecycle.DecodeObject([]byte(
			`{"name":"/fleet/node-wire-authority","arn":"arn:aws:ssm:us-east-1:123456789012:parameter/fleet"}`))), "us-east-1"},
		"secret by name":  {decodeSecretVersionState(lifecycle.DecodeObject([]byte(`{"secret_id":"fleet","arn":"` + secret + `"}`))), "us-east-1"},
		"secret by ARN":   {decodeSecretVersionState(lifecycle.DecodeObject([]byte(`{"secret_id":"` + secret + `","arn":"` + secret + `"}`))), ""},
		"without any ARN": {decodeSecretVersionState(lifecycle.DecodeObject([]byte(`{"secret_id":"fleet"}`))), ""},
	} {
		if got := c.moved.region.ValueString(); got != c.want || c.moved.region.IsNull() != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// Credentials for a different account would find an empty store and publish the private keys there.
func TestMoveState_KeepsAccount(t *testing.T) {
	got := decodeParameterState(lifecycle.DecodeObject([]byte(
		`{"name":"/fleet/node-wire-authority","arn":"arn:aws:ssm:us-east-1:123456789012:parameter/fleet"}`)))
	if got.account != "123456789012" {
		t.Errorf("account %q", got.account)
	}
}
