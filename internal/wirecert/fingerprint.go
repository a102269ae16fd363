package wirecert

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
)

const fingerprintPrefix = "SHA256:"

// fingerprint hashes the certificate's public key instead of the whole certificate, so that
// reissuing the certificate keeps the fingerprint.
func fingerprint(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.RawSubjectPublicKeyInfo)
	return fingerprintPrefix + base64.RawStdEncoding.EncodeToString(sum[:])
}

// ParseFingerprint returns the fingerprint in text without the white space around it, or
// ErrFingerprint with an explanation. base64 is case-sensitive, so nothing else is adjusted.
func ParseFingerprint(text string) (string, error) {
	s := strings.TrimSpace(text)
	rest, ok := strings.CutPrefix(s, fingerprintPrefix)
	sum, err := base64.RawStdEncoding.Strict().DecodeString(rest)
	if !ok || err != nil || len(sum) != sha256.Size || strings.ContainsAny(rest, "\r\n") {
		return "", fmt.Errorf("%w: %s", ErrFingerprint, fingerprintProblem(s))
	}
	return s, nil
}

// hexHash matches a SHA-1 or SHA-256 hash as openssl, sha256sum and browsers print it.
var hexHash = regexp.MustCompile(`([[:xdigit:]]{2}[: ]?){20}`)

func fingerprintProblem(s string) string {
	switch {
	case s == "":
		return "it is empty"
	case hexHash.MatchString(s):
		// In base64, a certificate's hash would pass for the fingerprint of a different authority.
		return "it is hexadecimal, like the certificate hash from openssl x509 -fingerprint. Do not " +
			"convert it: a fingerprint covers only a gossip key or a CA's public key. The status " +
			"command prints a CA's fingerprint"
	case strings.HasPrefix(s, fingerprintPrefix):
		return "after SHA256: there must be 43 characters of standard base64 without padding"
	case strings.HasPrefix(strings.ToUpper(s), fingerprintPrefix):
		return "the prefix is SHA256: in capital letters"
	}
	return "the prefix SHA256: is missing"
}
