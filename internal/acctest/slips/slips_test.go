package slips_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// A refusal must name the input that slipped, and its advice must leave healthy systems alone.
func TestAccSlips_NameTheInputAndChangeNoKey(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	t.Run("memberlist", testMemberlistSlips)
	t.Run("authority", testAuthorityCases)
}
