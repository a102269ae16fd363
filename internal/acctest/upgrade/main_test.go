// Package upgrade_test runs the provider on what earlier releases stored.
package upgrade_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }
