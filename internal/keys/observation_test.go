package keys

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestObservation_NamesOtherEntriesButNoKey(t *testing.T) {
	key := strings.TrimRight(string(FormatKeys([][]byte{[]byte("0123456789abcdef")})), "=\n")
	for entries, want := range map[string]string{
		"keys":                            "",
		"gossip.key keys Keys":            "Keys gossip.key",
		"antrea-memberlist-keys":          "antrea-memberlist-keys",
		"key." + key:                      "key.(redacted)",
		"MDEyMzQ1Nj-4OWFi_2RlZg":          "(redacted)",
		"ANTREA_MEMBERLIST_KEYS":          "ANTREA_MEMBERLIST_KEYS",
		"key-" + strings.Repeat("0f", 16): "key-(redacted)",
		"a b c d e f":                     "a b c d e ...",
	} {
		secret := &corev1.Secret{Data: map[string][]byte{}}
		for name := range strings.FieldsSeq(entries) {
			secret.Data[name] = nil
		}
		if got := observe(secret, nil).OtherEntries; !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %q, want %q", entries, got, want)
		}
	}
}
