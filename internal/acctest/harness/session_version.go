package harness

import (
	"context"
	"encoding/json"
	"testing"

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
	versionRequirement{s.T, minimum, feature}.check(&cli.Version)
}

// SkipBelow is Session.SkipBelow for RunCase. make test would not list a skip by tfversion.SkipBelow.
func SkipBelow(t *testing.T, minimum *version.Version, feature string) []tfversion.TerraformVersionCheck {
	return []tfversion.TerraformVersionCheck{versionRequirement{t, minimum, feature}}
}

type versionRequirement struct {
	t       *testing.T
	minimum *version.Version
	feature string
}

func (r versionRequirement) CheckTerraformVersion(_ context.Context,
	request tfversion.CheckTerraformVersionRequest, _ *tfversion.CheckTerraformVersionResponse,
) {
	r.check(request.TerraformVersion)
}

func (r versionRequirement) check(cli *version.Version) {
	r.t.Helper()
	if cli.Core().LessThan(r.minimum) {
		programs.Missing(r.t, "version %s for %s; this CLI is %s", r.minimum, r.feature, cli)
	}
}

// RequireMoves skips the test if the CLI cannot move a resource to another type.
func (s *Session) RequireMoves() {
	s.T.Helper()
	if acctest.UnderOpenTofu() {
		s.SkipBelow(tfversion.Version1_10_0, "moving between resource types")
	}
}

// RequireRemoved skips the test if the CLI rejects a removed block with destroy = false.
func (s *Session) RequireRemoved() {
	s.T.Helper()
	if acctest.UnderOpenTofu() {
		s.SkipBelow(tfversion.Version1_10_0, "destroy = false in a removed block")
	}
}
