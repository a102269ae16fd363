package wirecert

import (
	"errors"
	"io/fs"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Reasons for refusing an authority; match them with errors.Is. If a single file is the cause, a
// *FileError wraps the reason.
var (
	// ErrKeyExposed says that a private key's mode gives access to group or others.
	ErrKeyExposed = errors.New("the private key is accessible to group or others")
	// ErrPEM says that a file is not exactly one PEM block of the right type.
	ErrPEM = errors.New("it must be exactly one PEM block of the right type")
	// ErrKeyFormat says that a private key is not a SEC1 EC key, the only form billet reads.
	ErrKeyFormat = errors.New("it must be a SEC1 \"EC PRIVATE KEY\"")
	// ErrKeyMismatch says that a key and a certificate do not belong together.
	ErrKeyMismatch = errors.New("the private key does not match its certificate")
	// ErrNotAuthority says that a certificate is not a node-wire authority.
	ErrNotAuthority = errors.New("it is not a node-wire authority")
	// ErrOwnCA says that a certificate names no deployment, so billet cannot have minted it.
	ErrOwnCA = errors.New("this is not a billet authority")
	// ErrNotSelfSigned says that a certificate has a different issuer or an invalid signature.
	ErrNotSelfSigned = errors.New("it is not self-signed")
	// ErrDeployment says that something belongs to another deployment, or that a deployment id is
	// malformed.
	ErrDeployment = errors.New("wrong deployment")
	// ErrIncomplete says that one of two files that belong together is missing.
	ErrIncomplete = errors.New("incomplete key pair")
	// ErrNoMarker says that a complete authority lacks its marker.
	ErrNoMarker = errors.New("the authority is missing its marker file " + MarkerName)
	// ErrNotDirectory says that a path that must be a directory is something else.
	ErrNotDirectory = errors.New("it is not a directory")
	// ErrUnknownFile says that a file name is not in the allowlist.
	ErrUnknownFile = errors.New("unrecognized file")
	// ErrChanging says that another writer changed the directory between reads.
	ErrChanging = errors.New("the authority is changing; try again when the other writer is done")
	// ErrExists says that Install found an existing authority.
	ErrExists = errors.New("an authority already exists")
	// ErrReadBack says that the installed files differ from what was written.
	ErrReadBack = errors.New("the installed authority does not read back as it was written")
	// ErrFingerprint says that a text is not a fingerprint.
	ErrFingerprint = errors.New("not a fingerprint")

	// ErrSymlink, ErrNotRegular, ErrTooLarge, ErrLockBusy, ErrLock and ErrFixedMode are re-exported from safefile.
	ErrSymlink    = safefile.ErrSymlink
	ErrNotRegular = safefile.ErrNotRegular
	ErrTooLarge   = safefile.ErrTooLarge
	ErrLockBusy   = safefile.ErrLockBusy
	ErrLock       = safefile.ErrLock
	ErrFixedMode  = safefile.ErrFixedMode
)

// FileError is a problem with one file. Its text names the place, the reason and the remedy, and
// never quotes the file's content.
type FileError struct {
	// Place is a path, or the name of a file in a published document.
	Place string
	// Detail says what was found and what to do. It may be empty.
	Detail string
	// Repair is the step that mends the file in place, or NoStep.
	Repair Step
	// Err is the reason: a sentinel error of this package, or the operating system's error.
	Err error
}

// Error returns the place, the reason and the detail.
func (e *FileError) Error() string {
	text := e.Place + ": " + e.Err.Error()
	if e.Detail != "" {
		text += ": " + e.Detail
	}
	if e.Repair == ConvertKey {
		text += conversionAdvice(e.Place)
	}
	return text
}

// Unwrap returns the reason.
func (e *FileError) Unwrap() error { return e.Err }

func statErr(path string, err error) error {
	if inner, ok := errors.AsType[*fs.PathError](err); ok {
		err = inner.Err
	}
	remedy := "check the path, and that its disk or share is mounted and healthy"
	if errors.Is(err, fs.ErrPermission) {
		remedy = safefile.HowToGetAccess()
	}
	return &FileError{Place: path, Err: err, Detail: "the path could not be read; " + remedy}
}

// BeforeChmod is re-exported from safefile.
const BeforeChmod = safefile.BeforeChmod
