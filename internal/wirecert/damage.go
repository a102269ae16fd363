package wirecert

import (
	"crypto/x509"
	"path/filepath"
	"slices"
)

// DamageError says that the host's files were read, but are no whole authority. The remedy depends
// on the store: adopting repairs every kind of damage, unless the host holds an authority that the
// store lacks. Error gives the remedy for a store that was not read.
type DamageError struct {
	cause *FileError
	// dir is the path of ca/.
	dir        string
	deployment string
	// current and previous are the fingerprints of each pair's files that can still be parsed.
	current, previous []string
	// remedy is the remedy for a store that was not read.
	remedy Remedy
}

func newDamageError(cause *FileError, files Files, stateDir, deployment string) *DamageError {
	e := &DamageError{
		cause: cause, dir: filepath.Join(stateDir, dirName), deployment: deployment,
		current:  fingerprintsOf(files, KeyName, CertificateName),
		previous: fingerprintsOf(files, PreviousKeyName, PreviousCertificateName),
	}
	repair, withoutBackup := e.repairSteps(files)
	e.remedy = Remedy{comparison: storeUnread, Adoption: adoptionSteps(files, deployment),
		Repair: []Step{CopyDirectory, repair}, WithoutBackup: withoutBackup}
	return e
}

func (e *DamageError) Error() string { return e.explain(e.remedy) }

// Unwrap returns the *FileError.
func (e *DamageError) Unwrap() error { return e.cause }

// WithEmptyStore returns the error with the remedy for a store that holds no authority.
func (e *DamageError) WithEmptyStore() error {
	remedy := e.remedy
	remedy.comparison, remedy.Adoption = storeEmpty, nil
	return &AdvisedError{e, remedy}
}

// WithPublished returns the error with the remedy for a store that holds a whole authority.
func (e *DamageError) WithPublished(published Info) error {
	return &AdvisedError{e, e.remedyWith(published)}
}

// AdvisedError is a DamageError with the remedy for a store that was read.
type AdvisedError struct {
	*DamageError
	Remedy Remedy
}

func (e *AdvisedError) Error() string { return e.explain(e.Remedy) }

// fingerprintsOf returns the fingerprint of the key and of the certificate, if they can be parsed.
func fingerprintsOf(files Files, key, crt string) (found []string) {
	if private, err := parseKey(key, files[key]); err == nil {
		if public, err := x509.MarshalPKIXPublicKey(&private.PublicKey); err == nil {
			found = append(found, fingerprint(&x509.Certificate{RawSubjectPublicKeyInfo: public}))
		}
	}
	if cert, err := parseCertificate(crt, files[crt]); err == nil {
		found = append(found, fingerprint(cert))
	}
	return found
}

func without(fingerprints []string, known ...string) []string {
	isKnown := func(f string) bool { return slices.Contains(known, f) }
	return slices.DeleteFunc(slices.Clone(fingerprints), isKnown)
}
