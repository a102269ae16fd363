package setting

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

func TestACleanErrorIsCleanThroughoutAndStillFound(t *testing.T) {
	const secret = "Zk3vQ8mTx1Wp9rLc2"
	known := redact.New(secret)
	inner := &fs.PathError{Op: "open", Path: "/x/" + secret[:8], Err: fs.ErrNotExist}
	for _, err := range []error{
		fmt.Errorf("read: %w", inner),
		errors.Join(errors.New("harmless"), inner),
		Errors{{Attribute: "config_path", Problem: "cannot be read", Cause: inner}},
		&Error{Attribute: "token", Problem: "quotes " + secret[5:], Cause: fs.ErrNotExist},
	} {
		clean := Clean(err, known)
		if !errors.Is(clean, fs.ErrNotExist) {
			t.Errorf("the cause is lost: %v", clean)
		}
		for one := clean; one != nil; one = errors.Unwrap(one) {
			if text := fmt.Sprintf("%+v %#v %s", one, one, one); strings.Contains(text, secret[5:]) ||
				strings.Contains(text, secret[:8]) {
				t.Errorf("%T holds the secret: %s", one, text)
			}
		}
	}
	if err := errors.New("harmless"); Clean(err, known) != err {
		t.Error("an error that says nothing is another one")
	}
}
