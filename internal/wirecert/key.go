package wirecert

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/asn1"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

const (
	keyType         = "EC PRIVATE KEY"
	certificateType = "CERTIFICATE"
	notECDSA        = "; a node-wire authority has an ECDSA key"
)

// parseKey returns the single SEC1 key in data. billet reads no other format, so the error for any
// other key names its format and the command that converts the key.
func parseKey(place string, data []byte) (*ecdsa.PrivateKey, error) {
	form := func(detail string, repair Step) error {
		return &FileError{Place: place, Err: ErrKeyFormat, Detail: detail, Repair: repair}
	}
	b, reason := strictPEM(data)
	if kind := firstType(data); kind != "" && kind != keyType {
		return nil, form(explainKey(kind, b.der))
	}
	if reason == pemHeaders {
		return nil, form(pemHeaders+", as an encrypted key does", ConvertKey)
	}
	if reason != "" {
		return nil, &FileError{Place: place, Err: ErrPEM, Detail: reason}
	}
	var raw asn1.RawValue
	if rest, err := asn1.Unmarshal(b.der, &raw); err != nil || len(rest) > 0 {
		return nil, form("it is damaged", NoStep)
	}
	// The error is dropped: it may describe the key.
	if key, err := x509.ParseECPrivateKey(b.der); err == nil {
		return key, nil
	}
	detail, repair := describeDER(b.der)
	return nil, form("the block contains "+detail, repair)
}

// firstType returns the type of the PEM block that data begins with, or "".
func firstType(data []byte) string {
	lines := pemLines(data)
	if len(lines) == 0 {
		return ""
	}
	kind, _ := boundary(lines[0], "BEGIN")
	return kind
}

func explainKey(kind string, der []byte) (detail string, repair Step) {
	switch kind {
	case "PRIVATE KEY":
		detail, repair = describeDER(der)
		return "it is labelled PKCS#8 and is " + detail, repair
	case "ENCRYPTED PRIVATE KEY":
		return "it is an encrypted PKCS#8 key", ConvertKey
	case "EC PARAMETERS":
		return "an EC PARAMETERS block precedes the key", ConvertKey
	case "RSA PRIVATE KEY":
		return "it is an RSA key" + notECDSA, NoStep
	case "OPENSSH PRIVATE KEY":
		return "it is an OpenSSH key. Export the key in PEM format with ssh-keygen", NoStep
	case certificateType:
		return "it is a certificate", NoStep
	}
	return "it is another kind of PEM block", NoStep
}

// describeDER names the kind of key in der and the remedy, and reveals nothing else about the key.
func describeDER(der []byte) (detail string, repair Step) {
	if key, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		switch key.(type) {
		case *rsa.PrivateKey:
			return "a PKCS#8 RSA key" + notECDSA, NoStep
		case *ecdsa.PrivateKey:
			return "a PKCS#8 EC key", ConvertKey
		case ed25519.PrivateKey:
			return "a PKCS#8 Ed25519 key" + notECDSA, NoStep
		}
		return "a PKCS#8 key of another kind" + notECDSA, NoStep
	}
	if _, err := x509.ParseECPrivateKey(der); err == nil {
		return "a SEC1 key under the wrong label", ConvertKey
	}
	if _, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return "an RSA key" + notECDSA, NoStep
	}
	return "damaged or unrecognized data", NoStep
}

// conversionAdvice returns the remedy for a key in the wrong format: a command that writes a SEC1 copy
// beside the file. LibreSSL gives the copy the umask's mode, and the subshell keeps the user's own umask.
func conversionAdvice(place string) string {
	if !filepath.IsAbs(place) {
		place = KeyName
	}
	return ". Convert the key, then replace the file with the result, keeping its owner:" +
		paste.Block("(umask 077 && "+paste.Command("openssl", "ec", "-in", place, "-out", place+".sec1")+")")
}
