package scenarios_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/seeded"
)

func TestMain(m *testing.M) {
	seeded.Rapid()
	os.Exit(harness.Main(m))
}
