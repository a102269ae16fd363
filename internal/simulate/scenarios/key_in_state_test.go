package scenarios_test

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// Terraform keeps rotate_when_changed in its state: no piece of a key may stand there, and its hash has to.
func TestAPieceOfAKeyIsNoTriggerAndItsHashIs(t *testing.T) {
	t.Parallel()
	// Six hexadecimal digits of this key's hash are in the key, too.
	const key = "Z5P54mbObr2WOGMVU6lS8Pg/nv3JVd1niargvTMvvvI="
	sum := sha256.Sum256([]byte(key))
	hash := hex.EncodeToString(sum[:])
	for trigger, refused := range map[string]bool{
		hash: false, "sha256:" + hash: false, `{"checksum":"` + hash + `"}`: false, "v2-" + hash + "-prod": false,
		key: true, key[:8]: true, "key-" + key[10:18]: true, "sha256:" + hash + " " + key[:8]: true,
		"sha256:" + hex.EncodeToString([]byte(key))[:64]: true,
	} {
		w, r := newTroubled(t, ""), secretBlock("")
		r.Values = map[string]any{"keys_wo": []any{key}, "rotate_when_changed": map[string]any{"key": trigger}}
		_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}),
			terraform.State{}, terraform.Options{})
		if strings.Contains(said.String(), "Key would be stored in state") != refused || said.HasErrors() != refused {
			t.Errorf("%q: refused should be %v: %s", trigger, refused, said)
		}
	}
}

// Nobody has looked whether the authority is there, and where the new object is to be is not known.
func TestNoAuthorityIsReplacedUnseenAtAPlaceThatIsNotKnown(t *testing.T) {
	t.Parallel()
	_, dir, w, r, state := publisher(t)
	r.Values["state_dir"] = terraform.Unknown{Value: dir}
	for _, blind := range []bool{true, false} {
		_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
			terraform.Options{SkipRefresh: blind, Replace: []string{r.Address}})
		if strings.Contains(said.String(), "Replacement requires a refreshed plan") != blind || said.HasErrors() != blind {
			t.Errorf("without a refresh %v: %s", blind, said)
		}
	}
}
