package parameterstore

import (
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// Error codes that the store handles.
const (
	codeNotFound        = "ParameterNotFound"
	codeVersionNotFound = "ParameterVersionNotFound"
	codeExists          = "ParameterAlreadyExists"
	codeTooManyUpdates  = "TooManyUpdates"
)

// permissions lists the permissions of each call, for access-denied errors.
var permissions = map[string]string{
	"GetParameter": "ssm:GetParameter on the parameter, and kms:Decrypt on a customer managed key",
	"PutParameter": "ssm:PutParameter on the parameter, and kms:Encrypt and kms:GenerateDataKey " +
		"on a customer managed key",
	"DeleteParameter": "ssm:DeleteParameter on the parameter",
}

// allPermissions lists what a publish needs, so that one policy change is enough.
const allPermissions = "ssm: GetParameter and PutParameter"

func subject(config Config) string {
	if config.Region == "" {
		return fmt.Sprintf("parameter %q", config.Name())
	}
	return fmt.Sprintf("parameter %q in region %s", config.Name(), config.Region)
}

// TypeError says that the parameter is not a SecureString. Its value is then unencrypted, and
// billet never publishes that way.
type TypeError struct{ Subject, Type string }

// Error names the type and the remedy.
func (e *TypeError) Error() string {
	return fmt.Sprintf("%s is of type %s, not SecureString, and was not changed. %s.\n\n"+
		"Only if the parameter holds this deployment's authority, delete the parameter, because it "+
		"stores the keys unencrypted, also in its history. Wait 30 seconds, and then publish from %s. "+
		"If no host holds the authority, save the value before you delete it",
		e.Subject, e.Type, awscall.CheckLocation, wireshare.TrustedController)
}

// OverwrittenError says that this publish overwrote another writer's version, or the reverse, which
// is possible because the service has no conditional overwrite. It wraps wireshare.ErrOverwritten
// and never ErrChanged, because a retry would report success although an authority was lost.
type OverwrittenError struct {
	// Parameter is the full name. Region is "" if unknown.
	Parameter, Region string
	// Ours and Theirs are the versions of the two writers. The lower version was overwritten. Theirs
	// is 0 if the other writer deleted the parameter.
	Ours, Theirs int64
}

// Error names both versions and the command that shows their writers.
func (e *OverwrittenError) Error() string {
	if e.Theirs == 0 {
		return fmt.Sprintf("%v: parameter %q was deleted by another writer, history included, and "+
			"recreated as version %d by this publish. The deleted authority can be recovered only "+
			"from the other writer's host",
			wireshare.ErrOverwritten, e.Parameter, e.Ours)
	}
	what := fmt.Sprintf("another writer's version %d overwrote version %d of this publish", e.Theirs, e.Ours)
	if e.Ours > e.Theirs { // after a stale read, Theirs is this host's own earlier publish
		what = fmt.Sprintf("this publish, stored as version %d, overwrote version %d, which it had not read. %s",
			e.Ours, e.Theirs, awscall.LagAdvice)
	}
	lost := min(e.Ours, e.Theirs)
	history := awscall.Command(e.Region, "ssm", "get-parameter-history", "--name", e.Parameter,
		"--query", "Parameters[].[Version,LastModifiedDate,LastModifiedUser]")
	return fmt.Sprintf("%v: on parameter %q, %s. Version %d is kept in the history. "+
		"To see who wrote each version, run:%s",
		wireshare.ErrOverwritten, e.Parameter, what, lost, paste.Block(history))
}

// Unwrap gives wireshare.ErrOverwritten.
func (e *OverwrittenError) Unwrap() error { return wireshare.ErrOverwritten }
