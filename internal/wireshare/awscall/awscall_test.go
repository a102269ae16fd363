package awscall

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

func TestFail_NamesCallSubjectResponseAttemptsAndPermission(t *testing.T) {
	site := Site{Subject: `secret "x"`, Needs: map[string]string{"Get": "x:Get"}}
	for code, hint := range map[string]string{
		"AccessDeniedException": ". The call needs x:Get", "DecryptionFailure": ". The call needs x:Get",
		"KMSDisabledException": ". The call needs x:Get", "InvalidKeyId": ". The call needs x:Get",
		"ResourceNotFoundException": ". " + LagAdvice, "ExpiredTokenException": "",
	} {
		cause := &failure.Error{Attempts: 6, Err: &smithy.GenericAPIError{Code: code, Message: "access denied"}}
		err := site.Fail("Get", cause)
		if want := `Get on secret "x": ` + code + ": access denied (after 6 attempts)" + hint; err.Error() != want {
			t.Errorf("got %q, want %q", err, want)
		}
		if !errors.Is(err, cause) || Code(err) != code || IsDenied(err) != (code == "AccessDeniedException") {
			t.Errorf("%s: code %q, denied %v", code, Code(err), IsDenied(err))
		}
	}
	if err := site.Fail("Get", errors.New("AccessDeniedException")); Code(err) != "" || IsDenied(err) {
		t.Errorf("the text passes for a code: %v", err)
	}
}

func TestDelays_TotalSixteenSeconds(t *testing.T) {
	total := time.Duration(0)
	for _, delay := range Delays() {
		total += delay
	}
	if total != 16*time.Second {
		t.Errorf("%s in all", total)
	}
}

func TestReadBackContext_OutlivesInterruptBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		alive, done := ReadBackContext(ctx)
		defer done()
		if _, limited := alive.Deadline(); limited {
			t.Error("limited while nobody interrupts")
		}
		cancel()
		after, done := ReadBackContext(ctx)
		defer done()
		synctest.Wait()
		if alive.Err() != nil || after.Err() != nil {
			t.Error("an interrupt ends the look at what it has left")
		}
		time.Sleep(readBackLimit + 1)
		synctest.Wait()
		if alive.Err() == nil || after.Err() == nil {
			t.Error("never over")
		}
	})
}
