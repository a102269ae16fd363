// Package remedies_test gives a system one wrong input or one incident, and follows the advice that
// the provider prints.
package remedies_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }
