package main

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// The demo checks the provider's messages, so rewording a message can break make demo.
func TestAccDemo_PassesEveryStep(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	var printed strings.Builder
	if err := demo(t.Context(), &printed); err != nil {
		t.Fatalf("%v\n%s", err, &printed)
	}
}
