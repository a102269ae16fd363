package report

import (
	"errors"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// SameApplyGrant is the remedy for a denial that depends_on does not prevent, because a plan reads
// before anything is applied.
const SameApplyGrant = "If the same apply grants this access, apply the grant first with -target."

// GrantSection ends a message that has SameApplyGrant.
const GrantSection advice.Section = "recipes.md#grant-access-in-the-same-apply"

// grantIfKeyReader is the remedy for a denied read of a secret's value. The remedy has a condition,
// because a role for drift checks lacks that permission on purpose.
const grantIfKeyReader = "If the store denied access to a run that is meant to read the " +
	"private keys, grant the missing permission, or use another credential. " + SameApplyGrant

// causes maps each cause to a finding and a remedy. A finding continues a sentence that begins with
// the service's name.
var causes = map[failure.Cause]struct{ finding, remedy string }{
	failure.Unreachable: {"is not reachable", "Check the address, proxy and network."},
	failure.ProxyUnusable: {"was not contacted because the proxy cannot be used",
		"Check the proxy and its URL."},
	failure.Intercepted: {"was not reached: a proxy or login page may have responded",
		"Check the address and proxy."},
	failure.Untrusted: {"has a TLS certificate that is not trusted",
		"Check the address and the configured CA certificate."},
	// The error's own text has the remedy, which the host commands need too.
	failure.OutsideValidity: {"has a TLS certificate that is expired or not yet valid", ""},
	failure.Anonymous: {"was not contacted because there is no usable credential",
		"Configure a credential."},
	failure.Unauthenticated: {"does not accept the credential", "Renew or replace the credential."},
	failure.Unauthorised: {"denied access",
		"Grant the missing permission, or use another credential. " + SameApplyGrant},
	failure.Rejected: {"rejected the request under a policy, quota or validation rule",
		"Retrying will not help: change the configuration or the rule."},
	failure.Changed:   {"reported a conflict with another writer", "Plan again to see the change."},
	failure.Slow:      {"did not respond in time", "Check the network, or raise the timeout."},
	failure.Busy:      {"is throttling requests", "Retry later, or lower -parallelism."},
	failure.Failing:   {"reported an internal error", "Retry later."},
	failure.Exhausted: {"was not contacted because too many files are open", failure.RaiseFileLimit},
	failure.Cancelled: {"had not responded when the run was interrupted", "Run the command again."},
}

// Cause returns the finding and the remedy for a failed call to service, such as "the API server".
// The result begins with a space, and is empty if the cause is failure.Other or if the error's
// own text has a better remedy.
func Cause(err error, service string) string {
	words, known := causes[failure.CauseOf(err)]
	if !known || needsNoGrant(err) || awscall.MayBeLag(err) {
		return ""
	}
	if awscall.IsValueDenied(err) {
		return " " + grantIfKeyReader
	}
	subject := strings.ToUpper(service[:1]) + service[1:]
	return " " + strings.TrimSpace(subject+" "+words.finding+". "+words.remedy)
}

// needsNoGrant reports whether err is a denial that no permission on the store would fix: an
// explicit deny, or a role that cannot be assumed.
func needsNoGrant(err error) bool {
	call, isCall := errors.AsType[*awscall.Error](err)
	_, isRole := errors.AsType[*awsclient.CredentialsError](err)
	return failure.CauseOf(err) == failure.Unauthorised &&
		(isRole || isCall && awscall.IsExplicitDeny(call.Message))
}
