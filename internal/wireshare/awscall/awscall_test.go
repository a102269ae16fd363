package awscall

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

func answer(status int, code, message string) error {
	var inner error = errors.New("no such code")
	if code != "" {
		inner = &smithy.GenericAPIError{Code: code, Message: message}
	}
	return &smithyhttp.ResponseError{
		Response: &smithyhttp.Response{Response: &http.Response{StatusCode: status}}, Err: inner,
	}
}

func TestTheKindIsToldByCodeAndStatus(t *testing.T) {
	for _, test := range []struct {
		err  error
		want Kind
	}{
		{answer(400, "AccessDeniedException", "throttled, not found, KMS"), Denied},
		{answer(400, "DecryptionFailure", ""), Key},
		{answer(400, "KMSDisabledException", ""), Key},
		{answer(400, "InvalidKeyId", ""), Key},
		{answer(403, "ExpiredTokenException", ""), Credentials},
		{answer(400, "UnrecognizedClientException", ""), Credentials},
		{answer(400, "ThrottlingException", ""), Throttled},
		{answer(400, "TooManyUpdates", ""), Throttled},
		{answer(429, "SomethingElse", ""), Throttled},
		{answer(429, "", ""), Throttled},
		{answer(500, "SomethingElse", ""), Unavailable},
		{answer(502, "", ""), Unavailable},
		{answer(200, "", ""), NoAnswer},
		{answer(404, "", ""), NoAnswer},
		{answer(400, "ResourceNotFoundException", "access denied"), Other},
		{&smithy.GenericAPIError{Code: "X"}, Other},
		{context.Canceled, NoAnswer},
		{errors.New("AccessDeniedException"), NoAnswer},
	} {
		failure := Site{}.Fail("Call", fmt.Errorf("wrapped: %w", test.err))
		if failure.Kind != test.want {
			t.Errorf("%v: kind %d, want %d", test.err, failure.Kind, test.want)
		}
		if !errors.Is(failure, test.err) {
			t.Errorf("%v is not in the chain", test.err)
		}
	}
}

type counted struct{ error }

func (counted) AttemptCount() int { return 4 }

func TestTheTextNamesCallSubjectAnswerAttemptsAndPermission(t *testing.T) {
	site := Site{Subject: `secret "x"`, Needs: map[string]string{"Get": "x:Get"}}
	failure := site.Fail("Get", &retry.MaxAttemptsError{
		Attempt: 6, Err: answer(400, "AccessDeniedException", "no"),
	})
	want := `Get on secret "x": AccessDeniedException: no (after 6 ` +
		`attempts). The call needs x:Get`
	if failure.Error() != want {
		t.Errorf("the text is %q", failure.Error())
	}
	if got := site.Fail("Get", counted{errors.New("x")}).Attempts; got != 4 {
		t.Errorf("%d attempts", got)
	}
	if text := site.Fail("Get", answer(400, "Other", "no")).Error(); strings.Contains(text,
		"needs") {
		t.Errorf("the text is %q", text)
	}
}

func TestTheWaitingIsBounded(t *testing.T) {
	total := time.Duration(0)
	for _, delay := range Delays() {
		total += delay
	}
	if total != 16*time.Second {
		t.Errorf("%s in all", total)
	}
}

func TestSettlingOutlivesAnInterruptAndNotForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		alive, done := Settling(ctx)
		defer done()
		if _, limited := alive.Deadline(); limited {
			t.Error("limited while nobody interrupts")
		}
		cancel()
		after, done := Settling(ctx)
		defer done()
		synctest.Wait()
		if alive.Err() != nil || after.Err() != nil {
			t.Error("an interrupt ends the look at what it has left")
		}
		time.Sleep(settleLimit + 1)
		synctest.Wait()
		if alive.Err() == nil || after.Err() == nil {
			t.Error("never over")
		}
	})
}
