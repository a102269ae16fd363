package wirecert

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/pem"
	"slices"
	"strings"
)

// parseCertificate returns the one certificate in data.
func parseCertificate(place string, data []byte) (*x509.Certificate, error) {
	b, reason := strictPEM(data)
	if reason == "" && b.kind != certificateType {
		reason = "it is not a certificate"
	}
	if reason != "" {
		return nil, &FileError{Place: place, Err: ErrPEM, Detail: reason}
	}
	// The parser's own error is dropped: it may quote the certificate.
	cert, err := x509.ParseCertificate(b.der)
	if err != nil {
		return nil, &FileError{Place: place, Err: ErrPEM, Detail: "it is a damaged certificate"}
	}
	return cert, nil
}

// checkNamesDeployment refuses a CA that billet cannot have minted. Such a CA fails many other checks,
// whose remedies would not help, so this check comes first, and accepts a chain or text around the PEM.
func checkNamesDeployment(place string, data []byte) error {
	block, _ := pem.Decode(data)
	if block == nil {
		return nil
	}
	isDeployment := func(organization string) bool { return CheckDeployment(organization) == nil }
	if cert, err := x509.ParseCertificate(block.Bytes); err == nil &&
		!slices.ContainsFunc(cert.Subject.Organization, isDeployment) {
		return &FileError{Place: place, Err: ErrOwnCA, Detail: "the subject's organization is not a deployment ID"}
	}
	return nil
}

// checkAuthority refuses a certificate that is not the authority of the deployment.
func checkAuthority(place string, cert *x509.Certificate, deployment string) error {
	refuse := func(err error, detail string) error {
		return &FileError{Place: place, Err: err, Detail: detail}
	}
	_, isECDSA := cert.PublicKey.(*ecdsa.PublicKey)
	switch {
	case !cert.BasicConstraintsValid:
		return refuse(ErrNotAuthority, "it has no basic constraints")
	case !cert.IsCA:
		return refuse(ErrNotAuthority, "it is not a CA")
	case cert.MaxPathLen != 0 || !cert.MaxPathLenZero:
		return refuse(ErrNotAuthority, "its path length is not 0")
	case !isECDSA:
		return refuse(ErrNotAuthority, "its key is not an ECDSA key")
	case cert.KeyUsage != 0 && cert.KeyUsage&x509.KeyUsageCertSign == 0:
		return refuse(ErrNotAuthority, "its key usage does not allow signing certificates")
	case cert.Subject.CommonName != commonName:
		return refuse(ErrNotAuthority, "its common name is not \""+commonName+"\"")
	case !bytes.Equal(cert.RawIssuer, cert.RawSubject):
		return refuse(ErrNotSelfSigned, "another authority issued it")
	}
	err := cert.CheckSignature(cert.SignatureAlgorithm, cert.RawTBSCertificate, cert.Signature)
	if err != nil {
		return refuse(ErrNotSelfSigned, "its signature is not by its own key")
	}
	if n := len(cert.Subject.Organization); n != 1 {
		return refuse(ErrNotAuthority, "its subject must have exactly one organization, "+
			"the deployment id")
	}
	if err := checkSameDeployment(place, cert.Subject.Organization[0], deployment); err != nil {
		return err
	}
	return nil
}

// replaces returns the fingerprint of the authority that the certificate claims to have replaced,
// or "". A certificate with two such claims is refused, because both cannot be true.
func replaces(place string, cert *x509.Certificate) (string, error) {
	var claim string
	for _, unit := range cert.Subject.OrganizationalUnit {
		rest, ok := strings.CutPrefix(unit, claimPrefix)
		if !ok {
			continue
		}
		if claim != "" {
			return "", &FileError{Place: place, Err: ErrNotAuthority,
				Detail: "it claims twice to replace another authority"}
		}
		f, err := ParseFingerprint(rest)
		if err != nil || f != rest {
			return "", &FileError{Place: place, Err: ErrNotAuthority,
				Detail: "its " + claimPrefix + " claim names no fingerprint"}
		}
		claim = f
	}
	return claim, nil
}

// CertificateFingerprint returns the fingerprint of the one certificate in pemText: "SHA256:" and
// the unpadded standard base64 of SHA-256 over its SubjectPublicKeyInfo. It says nothing about
// whether the certificate is a node-wire authority.
func CertificateFingerprint(pemText []byte) (string, error) {
	cert, err := parseCertificate("certificate", pemText)
	if err != nil {
		return "", err
	}
	return fingerprint(cert), nil
}

// NamedPredecessor returns the fingerprint that the certificate in pemText claims to have replaced. It
// returns "" unless pemText is a certificate of the authority, and makes such a claim.
func NamedPredecessor(pemText []byte, authority string) string {
	cert, err := parseCertificate("certificate", pemText)
	if err != nil || fingerprint(cert) != authority {
		return ""
	}
	predecessor, _ := replaces("certificate", cert) // a malformed claim names nothing
	return predecessor
}
