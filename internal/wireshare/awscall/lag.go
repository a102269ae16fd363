package awscall

import (
	"errors"
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// LagAdvice follows a finding that a stale response can cause. Both services are eventually
// consistent, and a stale read looks like a missing store or like another writer's change.
const LagAdvice = "AWS may be lagging, so first wait a minute and repeat the same command"

// Changed returns wireshare.ErrChanged for two reads that disagree. Either another writer changed the
// store in between, or one of the reads was stale.
func Changed(finding string) error {
	return fmt.Errorf("%w: %s. %s", wireshare.ErrChanged, finding, LagAdvice)
}

// MayBeLag reports whether the service refused a call because of a secret, a parameter or a stage
// that differs from an earlier response.
// The stores handle the expected refusals themselves, such as a first read that finds
// nothing, so such an error reaches the user only if two responses disagree.
func MayBeLag(err error) bool {
	failed, ok := errors.AsType[*Error](err)
	if !ok {
		return false
	}
	switch failed.Code {
	case "ResourceNotFoundException", "ResourceExistsException",
		"ParameterNotFound", "ParameterAlreadyExists", "InvalidResourceId":
		return true
	case "InvalidParameterException": // the stage is not on the version that was read
		return failed.Call == "UpdateSecretVersionStage"
	}
	return false
}
