// Package guides_test runs the guides and the examples as printed.
package guides_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

func failOn(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
