// Package slips_test gives healthy systems one wrong input at a time, and follows the advice that
// the provider prints.
package slips_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }
