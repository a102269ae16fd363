package setting

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"regexp"
	"strings"
)

const pemBegin = "-----BEGIN "

// unreadablePEM explains a text in which no PEM block is found.
func unreadablePEM(text string) Fault {
	compact := strings.Join(strings.Fields(text), "")
	decoded, err := base64.StdEncoding.DecodeString(compact)
	switch {
	case err == nil && bytes.Contains(decoded, []byte(pemBegin)):
		return Wrong("is base64-encoded PEM", "Decode the value with base64decode(...)")
	case strings.Contains(text, pemBegin) && strings.Contains(text, `\n`):
		return Wrong(`is PEM with a literal \n in place of each line break`,
			`Convert the value with replace(..., "\\n", "\n")`)
	case strings.Contains(text, pemBegin):
		return Wrong("is malformed PEM",
			"Check that each block has a BEGIN line, base64 lines and an END line, all unindented")
	case len(text) < 1024 && !strings.ContainsAny(strings.TrimSpace(text), " \n") &&
		strings.ContainsAny(text, `/\.`):
		return Wrong("looks like a file path, not PEM", "Read the file with file(...)")
	}
	return Wrong("is not PEM", `Use a value that starts with "-----BEGIN ...-----"`)
}

// ParseCertificates checks that text is one or more PEM certificates. CR LF line ends are fine.
func ParseCertificates(text string) ([]*x509.Certificate, Fault) {
	found, unparsed, wrong := certificates(text)
	if !wrong.Found() && unparsed > 0 {
		return nil, notCertificate
	}
	return found, wrong
}

var notCertificate = Wrong("has a PEM block that is not a valid X.509 certificate", "")

// CheckBundle checks that text is a bundle of authorities to trust. A certificate in it that Go cannot
// parse is left out, as kubectl does: old bundles have some, and the others are no worse for it. One
// has to be left.
func CheckBundle(text string) Fault {
	found, unparsed, wrong := certificates(text)
	if !wrong.Found() && unparsed > 0 && len(found) == 0 {
		return notCertificate
	}
	return wrong
}

// certificates are those of a PEM text, and how many of its certificates cannot be parsed.
func certificates(text string) (found []*x509.Certificate, unparsed int, wrong Fault) {
	rest := []byte(text)
	for {
		var block *pem.Block
		block, rest = pem.Decode(rest)
		if block == nil {
			break
		}
		if block.Type != "CERTIFICATE" {
			return nil, 0, Wrong("has a PEM block that is not a CERTIFICATE",
				"Remove keys and other blocks")
		}
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			unparsed++
			continue
		}
		found = append(found, certificate)
	}
	// A block that does not decode is skipped by encoding/pem, or ends the search.
	blocks := len(found) + unparsed
	if blocks == 0 || bytes.Contains(rest, []byte(pemBegin)) || strings.Count(text, pemBegin) != blocks {
		return nil, 0, unreadablePEM(text)
	}
	return found, unparsed, Fault{}
}

// keyBlock is a private key in PEM.
var keyBlock = regexp.MustCompile(
	`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----\s*`)

// WithoutKeys is a PEM text without its private keys.
func WithoutKeys(text string) string { return keyBlock.ReplaceAllString(text, "") }

// CheckPrivateKey checks that text is a PEM private key that this program can use.
func CheckPrivateKey(text string) Fault {
	var types []string
	for rest := []byte(text); ; {
		var block *pem.Block
		block, rest = pem.Decode(rest)
		if block == nil {
			break
		}
		if strings.HasPrefix(block.Type, "ENCRYPTED") || block.Headers["DEK-Info"] != "" {
			return Wrong("is an encrypted private key", "Decrypt the key first")
		}
		if strings.HasSuffix(block.Type, "PRIVATE KEY") {
			return Fault{}
		}
		types = append(types, block.Type)
	}
	if len(types) == 0 {
		return unreadablePEM(text)
	}
	return Wrong("has no PRIVATE KEY block", "Use a PEM private key")
}

// ClientPair checks a client certificate and its key. The first fault is of the certificate, the
// second of the key.
func ClientPair(cert, key string) (pair *tls.Certificate, ofCert, ofKey Fault) {
	if _, wrong := ParseCertificates(cert); wrong.Found() {
		return nil, wrong, Fault{}
	}
	if wrong := CheckPrivateKey(key); wrong.Found() {
		return nil, Fault{}, wrong
	}
	parsed, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		return nil, Fault{}, Wrong("is not the private key of the client certificate, "+
			"or has an unsupported type", "Use a matching certificate and key")
	}
	return &parsed, Fault{}, Fault{}
}
