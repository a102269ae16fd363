package seeded_test

import (
	"flag"
	"os"
	"testing"

	"pgregory.net/rapid"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/seeded"
)

// drawn returns the first value that rapid draws in each check.
func drawn(t *testing.T) (all []int) {
	t.Helper()
	rapid.Check(t, func(t *rapid.T) { all = append(all, rapid.Int().Draw(t, "n")) })
	return all
}

func TestRapid_UsesFixedSeedUnlessOverridden(t *testing.T) {
	// The workflow's job race sets the variable. Setenv restores that value after the test.
	t.Setenv("RAPID_SEED", "")
	if err := os.Unsetenv("RAPID_SEED"); err != nil {
		t.Fatal(err)
	}
	seed := flag.Lookup("rapid.seed")
	given := seed.Value.String()
	t.Cleanup(func() { _ = flag.Set("rapid.seed", given) })
	for _, c := range []struct {
		env  string
		want string
	}{{"", "1"}, {"7", "0"}} { // rapid itself reads the variable when the program starts
		_ = flag.Set("rapid.seed", "0")
		if c.env != "" {
			t.Setenv("RAPID_SEED", c.env)
		}
		seeded.Rapid()
		if got := seed.Value.String(); got != c.want {
			t.Errorf("with RAPID_SEED=%q the seed is %s, want %s", c.env, got, c.want)
		}
	}
	_ = flag.Set("rapid.seed", "1")
	one, two := drawn(t), drawn(t)
	for i := range one {
		if one[i] != two[i] {
			t.Fatal("one seed draws two things")
		}
	}
}
