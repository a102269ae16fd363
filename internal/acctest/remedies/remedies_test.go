package remedies_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// One table holds wrong inputs and damage, because advice that helps with either can harm the other.
func TestAccAdvice_EndsWithTheRightKey(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	t.Run("memberlist", testGossipCases)
	t.Run("authority", testAuthorityCases)
}
