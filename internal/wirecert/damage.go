package wirecert

import (
	"crypto/x509"
	"errors"
	"slices"
)

// DamageError says that the host's files were read, but are no whole authority. Its text has no
// remedy, because the remedy depends on the caller.
type DamageError struct {
	Damage Damage
	cause  *FileError
}

func (e *DamageError) Error() string { return e.cause.Error() }

// Unwrap returns the *FileError.
func (e *DamageError) Unwrap() error { return e.cause }

// Damage is what a damaged host still has. Terraform's private state stores it.
type Damage struct {
	// Current lists the fingerprints still legible in ca.crt and ca.key; Previous does so for the
	// previous pair.
	Current  []string `json:"current,omitempty"`
	Previous []string `json:"previous,omitempty"`
	Repair   Step     `json:"repair"`
}

// Step is what an operator must do by hand. Earlier releases stored further values, which count as NoStep.
type Step string

const (
	// NoStep means that the command restore mends the host.
	NoStep Step = ""
	// ConvertKey rewrites a key in the format that billet reads.
	ConvertKey Step = "convert_key"
	// RemoveOwnCA takes a CA that billet cannot use out of the state directory.
	RemoveOwnCA Step = "remove_own_ca"
)

func newDamageError(cause *FileError, files Files) *DamageError {
	damage := Damage{
		Current:  fingerprintsOf(files, KeyName, CertificateName),
		Previous: fingerprintsOf(files, PreviousKeyName, PreviousCertificateName),
		Repair:   cause.Repair,
	}
	// With two fingerprints, only the certificate was overwritten.
	if errors.Is(cause, ErrOwnCA) && len(damage.Current) < 2 {
		damage.Repair = RemoveOwnCA
	}
	return &DamageError{damage, cause}
}

// fingerprintsOf returns the distinct fingerprints of the key and the certificate, if they can be parsed.
func fingerprintsOf(files Files, key, crt string) (found []string) {
	if private, err := parseKey(key, files[key]); err == nil {
		if public, err := x509.MarshalPKIXPublicKey(&private.PublicKey); err == nil {
			found = append(found, fingerprint(&x509.Certificate{RawSubjectPublicKeyInfo: public}))
		}
	}
	if cert, err := parseCertificate(crt, files[crt]); err == nil {
		found = append(found, fingerprint(cert))
	}
	return slices.Compact(found)
}
