package awscall

import (
	"errors"
	"fmt"
	"net"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Rule 9: only a connection that never came about proves that nothing left.
func TestNothingWasSentOnlyOverAConnectionThatNeverCameAbout(t *testing.T) {
	for op, want := range map[string]failure.Outcome{
		"dial": failure.NotSent, "read": failure.Unknown, "write": failure.Unknown,
	} {
		err := fmt.Errorf("send: %w", &net.OpError{Op: op, Err: errors.New("refused")})
		if got := (Site{}).Fail("Put", err).Sent(); got != want {
			t.Errorf("%s: %s", op, got)
		}
	}
}

// refused are credentials that could not be renewed, with what another service has said.
type refused struct{ error }

func (refused) Unasked()              {}
func (refused) Sent() failure.Outcome { return failure.NotSent }
func (r refused) Unwrap() error       { return r.error }

// "Could not read" is never "not found", whoever says so.
func TestWhatWhoeverGivesCredentialsSaysIsNoAnswerOfTheService(t *testing.T) {
	err := fmt.Errorf("get identity: %w", refused{answer(404, "ResourceNotFoundException", "no such role")})
	failed := Site{Needs: map[string]string{"Get": "x:Get"}}.Fail("Get", err)
	if failed.Code != "" || Code(err) != "" || failed.Kind != Credentials || failed.Sent() != failure.NotSent {
		t.Errorf("code %q, kind %d, %s", failed.Code, failed.Kind, failed.Sent())
	}
}
