package scenarios_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }
