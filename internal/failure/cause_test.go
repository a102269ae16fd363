package failure

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// A service that says so itself was reached, whatever a gateway's status would mean alone.
func TestWhatAServiceSaysOfItselfGoesBeforeItsStatus(t *testing.T) {
	answer := func(status int, code string) error {
		return fmt.Errorf("wrapped: %w", &smithyhttp.ResponseError{
			Response: &smithyhttp.Response{Response: &http.Response{StatusCode: status}},
			Err:      &smithy.GenericAPIError{Code: code},
		})
	}
	for _, test := range []struct {
		status int
		code   string
		want   Cause
	}{
		{503, "ServiceUnavailable", Failing},
		{500, "InternalServerError", Failing},
		{503, "UnknownError", Unreachable},
		{400, "ThrottlingException", Busy},
		{400, "ResourceNotFoundException", Rejected},
	} {
		if got := CauseOf(answer(test.status, test.code)); got != test.want {
			t.Errorf("%d %s: %s", test.status, test.code, got)
		}
	}
}
