package harness

import (
	"encoding/json"

	"github.com/hashicorp/go-version"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// SkipBelow skips the test if the session's CLI is older than minimum.
func (s *Session) SkipBelow(minimum *version.Version, feature string) {
	s.T.Helper()
	var cli struct {
		Version version.Version `json:"terraform_version"`
	}
	if err := json.Unmarshal([]byte(s.Run(0, "version", "-json")), &cli); err != nil {
		s.T.Fatal(err)
	}
	if cli.Version.Core().LessThan(minimum) {
		programs.Missing(s.T, "version %s for %s; this CLI is %s", minimum, feature, &cli.Version)
	}
}

// RequireMoves skips the test if the CLI cannot move a resource to another type.
func (s *Session) RequireMoves() {
	s.T.Helper()
	if acctest.UnderOpenTofu() {
		s.SkipBelow(tfversion.Version1_10_0, "moving between resource types")
	}
}
