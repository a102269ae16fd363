package wirecert

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"log/slog"
	"strings"
	"time"
)

// Info holds the public facts about an authority.
type Info struct {
	// Fingerprint identifies the current certificate's public key.
	Fingerprint string `json:"fingerprint"`
	// PreviousFingerprint identifies the authority that is being retired, or is empty.
	PreviousFingerprint string `json:"previous_fingerprint,omitempty"`
	// Replaces is the fingerprint the current certificate claims to have replaced; empty if none.
	Replaces string `json:"replaces,omitempty"`
	// CertificateSHA256 and PreviousCertificateSHA256 are hexadecimal hashes of the DER bytes. They
	// change when a certificate is reissued, and ignore line endings.
	CertificateSHA256         string `json:"certificate_sha256"`
	PreviousCertificateSHA256 string `json:"previous_certificate_sha256,omitempty"`
	// CertificatePEM is the current certificate. TrustBundlePEM adds the previous certificate.
	CertificatePEM string `json:"certificate_pem"`
	TrustBundlePEM string `json:"trust_bundle_pem"`
	// NotBefore and NotAfter bound the current certificate, in UTC.
	NotBefore time.Time `json:"not_before"`
	NotAfter  time.Time `json:"not_after"`
	// PreviousNotAfter is the previous certificate's expiry in UTC, or zero outside a rotation.
	PreviousNotAfter time.Time `json:"previous_not_after,omitzero"`
}

// PreviousCertificatePEM returns the previous certificate, or "" outside a rotation.
func (i Info) PreviousCertificatePEM() string {
	return strings.TrimPrefix(i.TrustBundlePEM, i.CertificatePEM)
}

// Authority is a complete, validated authority. It holds private keys, so every formatter prints
// only its fingerprint.
type Authority struct {
	info  Info
	files Files
}

// Info returns the public facts.
func (a *Authority) Info() Info { return a.info }

// Files returns a copy of the files, private keys included.
func (a *Authority) Files() Files { return a.files.Clone() }

// Format prints the fingerprint for every verb.
func (a *Authority) Format(s fmt.State, _ rune) { _, _ = s.Write([]byte(a.String())) }

// String returns "authority" followed by the fingerprint.
func (a *Authority) String() string {
	if a == nil {
		return "no authority"
	}
	return "authority " + a.info.Fingerprint
}

// LogValue logs the fingerprint.
func (a *Authority) LogValue() slog.Value { return slog.StringValue(a.String()) }

// MarshalJSON writes the result of String, and no key.
func (a *Authority) MarshalJSON() ([]byte, error) {
	return []byte(`"` + a.String() + `"`), nil
}

// CheckFiles validates and copies an authority's files, whether they come from disk or from a
// store. place names a file in error messages. Every required file must be present and not empty,
// because half a key pair is never completed. During an overlap, the copy of ca.crt always ends with
// a newline, so that billet can use whatever is installed or published.
func CheckFiles(
	files Files, deployment string, place func(name string) string,
) (*Authority, error) {
	if err := CheckDeployment(deployment); err != nil {
		return nil, err
	}
	err := cmp.Or(checkNames(files), checkNamesDeployment(place(CertificateName), files[CertificateName]),
		checkComplete(files, place))
	if err != nil {
		return nil, err
	}
	current, err := checkPair(files, KeyName, CertificateName, deployment, place)
	if err != nil {
		return nil, err
	}
	marker := markerID(files[MarkerName])
	if err := checkSameDeployment(place(MarkerName), marker, deployment); err != nil {
		return nil, err
	}
	info := describe(current)
	if info.Replaces, err = replaces(place(CertificateName), current); err != nil {
		return nil, err
	}
	if _, ok := files[PreviousKeyName]; ok {
		previous, err := checkPair(files, PreviousKeyName, PreviousCertificateName, deployment, place)
		if err != nil {
			return nil, err
		}
		if err := addPrevious(&info, previous, place); err != nil {
			return nil, err
		}
	}
	return &Authority{info: info, files: files.joinable()}, nil
}

// checkPair returns the certificate if it matches the key and belongs to the deployment.
func checkPair(
	files Files, key, crt, deployment string, place func(string) string,
) (*x509.Certificate, error) {
	cert, err := parseCertificate(place(crt), files[crt])
	if err != nil {
		return nil, err
	}
	priv, err := parseKey(place(key), files[key])
	if err != nil {
		return nil, err
	}
	if !priv.PublicKey.Equal(cert.PublicKey) {
		return nil, &FileError{Place: place(key), Err: ErrKeyMismatch}
	}
	if err := checkAuthority(place(crt), cert, deployment); err != nil {
		return nil, err
	}
	return cert, nil
}

func describe(cert *x509.Certificate) Info {
	text := certificatePEM(cert)
	return Info{
		Fingerprint:       fingerprint(cert),
		CertificateSHA256: derSum(cert),
		CertificatePEM:    text,
		TrustBundlePEM:    text,
		NotBefore:         cert.NotBefore.UTC(),
		NotAfter:          cert.NotAfter.UTC(),
	}
}

func addPrevious(info *Info, cert *x509.Certificate, place func(string) string) error {
	if _, err := replaces(place(PreviousCertificateName), cert); err != nil {
		return err
	}
	info.PreviousFingerprint = fingerprint(cert)
	if info.PreviousFingerprint == info.Fingerprint {
		return &FileError{Place: place(PreviousCertificateName), Err: ErrNotAuthority,
			Detail: "the previous and current authorities have the same key, as after an interrupted rotation"}
	}
	info.PreviousCertificateSHA256 = derSum(cert)
	info.PreviousNotAfter = cert.NotAfter.UTC()
	info.TrustBundlePEM += certificatePEM(cert)
	return nil
}

// certificatePEM re-encodes the certificate, so that a file's line endings and white space never
// appear as a difference.
func certificatePEM(cert *x509.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: certificateType, Bytes: cert.Raw}))
}

func derSum(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.Raw)
	return hex.EncodeToString(sum[:])
}
