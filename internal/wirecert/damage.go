package wirecert

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// DamageError says that the host's files were read, but are no whole authority. The remedy depends
// on the store: adopting repairs every kind of damage, unless the host holds an authority that the
// store lacks. Error gives the remedy for a store that was not read.
type DamageError struct {
	cause *FileError
	// dir is the path of ca/.
	dir string
	// current and previous are the fingerprints of each pair's files that can still be parsed.
	current, previous []string
	// adopt and repair are the remedies with and without the store.
	adopt, repair string
}

func newDamageError(cause *FileError, files Files, stateDir, deployment string) *DamageError {
	return &DamageError{
		cause: cause, dir: filepath.Join(stateDir, dirName),
		current:  fingerprintsOf(files, KeyName, CertificateName),
		previous: fingerprintsOf(files, PreviousKeyName, PreviousCertificateName),
		adopt:    adoptionSteps(files, stateDir, deployment),
		repair:   repairSteps(cause, files, deployment),
	}
}

func (e *DamageError) Error() string {
	return e.explain(fmt.Sprintf("If the store holds the authority that the nodes trust, %s. "+
		"Otherwise %s", e.adopt, e.repair))
}

// Unwrap returns the *FileError.
func (e *DamageError) Unwrap() error { return e.cause }

// WithEmptyStore returns the error with the remedy for a store that holds no authority.
func (e *DamageError) WithEmptyStore() error {
	return e.advise(fmt.Sprintf("The store is empty, so %s may hold the only copy. Keep a copy "+
		"of that directory, and %s", e.dir, e.repair))
}

// WithPublished returns the error with the remedy for a store that holds a whole authority.
func (e *DamageError) WithPublished(published Info) error {
	doubt := e.doubt(published)
	if doubt == "" {
		return e.advise(fmt.Sprintf("The store holds a whole copy of this host's authority, %s. To "+
			"repair the host, %s", published.Fingerprint, e.adopt))
	}
	return e.advise(fmt.Sprintf("The store holds %s, but %s. To keep this host's authority, %s."+
		"\n\nOnly if the nodes trust the published authority, %s",
		published.Fingerprint, doubt, e.repair, e.adopt))
}

// doubt says why adopting may change the host's authority, or returns "" if it would not.
func (e *DamageError) doubt(published Info) string {
	unpublished := without(e.current, published.Fingerprint, published.PreviousFingerprint)
	retired := without(e.previous, published.Fingerprint, published.PreviousFingerprint)
	switch {
	case len(unpublished) > 0:
		return "this host has files of " + unpublished[0] + ", which may be newer and have no other copy"
	case slices.Contains(e.current, published.PreviousFingerprint):
		return "this host has its predecessor, as after a missed rotation or an undo"
	case len(retired) > 0:
		return "not this host's previous authority, " + retired[0]
	case len(e.current) == 0 && !slices.Contains(e.previous, published.PreviousFingerprint):
		// A shared previous authority shows that the host had the published rotation.
		return "the damaged files do not show whether this host's authority was newer"
	}
	return ""
}

func (e *DamageError) advise(remedy string) error {
	return &advisedError{e, e.explain(remedy)}
}

// explain puts a remedy in a paragraph below the finding, which may end with a paste.Block.
func (e *DamageError) explain(remedy string) string {
	finding := e.cause.finding()
	if !strings.HasSuffix(finding, "\n") {
		finding += ".\n\n"
	}
	return finding + remedy + "."
}

// advisedError is a DamageError whose text has the remedy for a store that was read.
type advisedError struct {
	*DamageError
	text string
}

func (e *advisedError) Error() string { return e.text }

// adoptionSteps includes the marker if the host lacks it: without ca/ and the marker, billet mints.
// The marker comes second, because a marker beside half of an adoption makes the host look as if it
// had retired the previous authority.
func adoptionSteps(files Files, stateDir, deployment string) string {
	steps := "stop billet, move " + filepath.Join(stateDir, dirName) + " aside, "
	if markerID(files[MarkerName]) != deployment {
		steps += "then write " + deployment + " into " + MarkerName + " so that billet cannot mint, "
	}
	return steps + "and adopt with the command, the playbook or terraform apply"
}

// repairSteps says how to recover without the store.
func repairSteps(cause *FileError, files Files, deployment string) string {
	if errors.Is(cause, ErrNoMarker) {
		return "write " + deployment + " into " + MarkerName + " if the authority belongs here"
	}
	if strings.HasSuffix(cause.Detail, "\n") { // the detail ends with the command that converts a key
		return "convert the key with the command above"
	}
	steps := cmp.Or(cause.Repair, "restore the file from a backup or another controller")
	if !errors.Is(cause, ErrIncomplete) && !errors.Is(cause, ErrKeyMismatch) {
		return steps
	}
	if name := filepath.Base(cause.Place); name == PreviousKeyName || name == PreviousCertificateName {
		return steps + ". Without a backup, move only ca-previous.key and ca-previous.crt aside, " +
			"which disconnects nodes that trust only the previous authority"
	}
	_, err := checkPair(files, PreviousKeyName, PreviousCertificateName, deployment, filepath.Base)
	if err == nil {
		return steps + ". If a rotation was interrupted, ca-previous.key and ca-previous.crt hold the " +
			"authority in use: rename them to ca.key and ca.crt"
	}
	return steps
}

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
