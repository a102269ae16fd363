package failure

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"io/fs"
	"net"
	"strings"
	"syscall"
)

// Cause is one of the reasons for which a call fails.
type Cause int

const (
	// Other: none of those below, such as an answer that makes no sense.
	Other Cause = iota
	// Unreachable: no answer of the service itself, by its address or through the proxy.
	Unreachable
	// Intercepted: something else answered, such as a proxy or a login page.
	Intercepted
	// Untrusted: whoever answers there has a certificate that nobody here trusts.
	Untrusted
	// Anonymous: there is no credential to ask with, or none that works.
	Anonymous
	// Unauthenticated: the service does not know who asks.
	Unauthenticated
	// Unauthorised: it knows, and does not allow it.
	Unauthorised
	// Rejected: by admission, quota, size or another rule. Running again does not help.
	Rejected
	// Changed: another writer was there first.
	Changed
	// Slow: it took longer than there was time for.
	Slow
	// Busy: it asks to come back later.
	Busy
	// Failing: it has a fault on its own side.
	Failing
	// Exhausted: this process has as many files and connections open as it may.
	Exhausted
	// Cancelled: the run was interrupted.
	Cancelled
)

// SameApplyGrant is the remedy for a denial that depends_on does not prevent, because a plan reads
// before anything is applied.
const SameApplyGrant = "If the same apply grants this access, apply the grant first with -target, " +
	"or see the provider's Recipes guide."

// messages has each cause's short name, a predicate whose subject is the service, and a remedy.
var messages = [...]struct{ name, finding, remedy string }{
	Other:       {name: "failed"},
	Unreachable: {"not reachable", "is not reachable", "Check the address, proxy and network."},
	Intercepted: {"intercepted", "was not reached: a proxy or login page may have responded",
		"Check the address and proxy."},
	Untrusted: {"not trusted", "has a TLS certificate that is not trusted",
		"Check the address and the configured CA certificate."},
	Anonymous: {"without a credential", "was not contacted because there is no usable credential",
		"Configure a credential."},
	Unauthenticated: {"not authenticated", "does not accept the credential",
		"Renew or replace the credential."},
	Unauthorised: {"not authorised", "denied access",
		"Grant the missing permission, or use another credential. " + SameApplyGrant},
	Rejected: {"rejected by a rule", "rejected the request under a policy, quota or validation rule",
		"Retrying will not help: change the configuration or the rule."},
	Changed: {"changed by another writer", "reported a conflict with another writer",
		"Plan again to see the change."},
	Slow:    {"not responding", "did not respond in time", "Check the network, or raise the timeout."},
	Busy:    {"throttled", "is throttling requests", "Retry later, or lower -parallelism."},
	Failing: {"failing", "reported an internal error", "Retry later."},
	Exhausted: {"too many open files", "was not contacted because too many files are open",
		"Raise the open file limit (ulimit -n), or lower -parallelism."},
	Cancelled: {"interrupted", "had not responded when the run was interrupted",
		"Run the command again."},
}

// String is the cause in a few words.
func (c Cause) String() string { return messages[c].name }

// Cure returns the remedy as a sentence; "" for Other.
func (c Cause) Cure() string { return messages[c].remedy }

// Why returns the finding and the remedy for a failed call to service, such as "the API server".
// The result begins with a space, and is empty if the cause is Other.
func Why(err error, service string) string {
	found := CauseOf(err)
	if found == Other {
		return ""
	}
	subject := strings.ToUpper(service[:1]) + service[1:]
	return " " + subject + " " + messages[found].finding + ". " + found.Cure()
}

// CauseReporter is an error that knows its cause.
type CauseReporter interface{ Cause() Cause }

// CauseOf is the cause of err. For nil it is Other.
func CauseOf(err error) Cause {
	var teller CauseReporter
	if classified, ok := errors.AsType[*Error](err); ok {
		return classified.Cause
	}
	switch {
	case errors.As(err, &teller):
		return teller.Cause()
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE):
		return Exhausted
	case errors.Is(err, context.Canceled):
		return Cancelled
	case errors.Is(err, context.DeadlineExceeded):
		return Slow
	}
	return ofNetwork(err)
}

// ofNetwork tells errors of the network from those of the file system, which have the same interface.
func ofNetwork(err error) Cause {
	var (
		file *fs.PathError
		far  net.Error
		op   *net.OpError
		name *net.DNSError
		cert *tls.CertificateVerificationError
	)
	switch {
	case errors.As(err, &file):
		return Other
	case errors.As(err, &far) && far.Timeout():
		return Slow
	case errors.As(err, &cert):
		return Untrusted
	case errors.As(err, &op), errors.As(err, &name),
		errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return Unreachable
	}
	return Other
}

// CauseOfStatus is the cause that a status of HTTP tells of by itself. A gateway's status says that
// something before the service answered.
func CauseOfStatus(status int) Cause {
	switch status {
	case 401:
		return Unauthenticated
	case 403:
		return Unauthorised
	case 407, 502, 503, 504:
		return Unreachable
	case 409, 412:
		return Changed
	case 408:
		return Slow
	case 429:
		return Busy
	case 400, 413, 422:
		return Rejected
	}
	return Other
}
