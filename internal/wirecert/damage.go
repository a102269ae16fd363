package wirecert

import (
	"crypto/x509"
	"errors"
	"path/filepath"
	"slices"
)

// DamageError says that the host's files were read, but are no whole authority. Its text has no
// remedy, because the remedy depends on what the store holds.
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
	// NoMarker means that no marker file names the deployment.
	NoMarker bool `json:"no_marker,omitempty"`
	Repair   Step `json:"repair"`
}

// Step is how an operator mends a file without the store.
type Step string

const (
	// NoStep means that the error alone does not tell.
	NoStep Step = ""
	// RestoreFile restores the damaged file, and keeps the other file of its pair.
	RestoreFile Step = "restore_file"
	// RestorePair restores a key and its certificate.
	RestorePair Step = "restore_pair"
	// RestoreMarker writes the marker beside a whole authority.
	RestoreMarker Step = "restore_marker"
	// ConvertKey rewrites a key in the format that billet reads.
	ConvertKey Step = "convert_key"
	// RestartRotation moves aside a previous pair that only repeats the current pair.
	RestartRotation Step = "restart_rotation"
	// RemoveOwnCA takes a CA that billet cannot use out of the state directory.
	RemoveOwnCA Step = "remove_own_ca"
)

func newDamageError(cause *FileError, files Files, deployment string) *DamageError {
	damage := Damage{
		Current:  fingerprintsOf(files, KeyName, CertificateName),
		Previous: fingerprintsOf(files, PreviousKeyName, PreviousCertificateName),
		NoMarker: markerID(files[MarkerName]) != deployment,
	}
	readable := damage.Current
	if name := filepath.Base(cause.Place); name == PreviousKeyName || name == PreviousCertificateName {
		readable = damage.Previous
	}
	switch {
	case errors.Is(cause, ErrNoMarker):
		damage.Repair = RestoreMarker
	case errors.Is(cause, ErrOwnCA) && len(readable) < 2: // otherwise only the certificate was overwritten
		damage.Repair = RemoveOwnCA
	case cause.Repair != NoStep:
		damage.Repair = cause.Repair
	case len(readable) == 0:
		damage.Repair = RestorePair
	default:
		damage.Repair = RestoreFile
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
