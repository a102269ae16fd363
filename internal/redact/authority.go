package redact

import (
	"encoding/base64"
	"encoding/json"
	"regexp"
	"strings"
)

// beforeValue matches the text between a field's name and its value. A shell or an editor may have
// removed, escaped or replaced the document's quotes.
const beforeValue = `(?P<before>\W*[:=]\W*)`

var (
	// encodedPrivateKey matches "PRIVATE KEY" in base64. Base64 encodes three bytes at a time, so
	// the words have three encodings, depending on how many bytes precede them.
	encodedPrivateKey = regexp.MustCompile(`UFJJVkFURSBLRV|BSSVZBVEUgS0VZ|QUklWQVRFIEtFW`)
	base64Word        = regexp.MustCompile(`[A-Za-z0-9+/=]{20,}`)
	// documentFile matches a base64-encoded file in a published authority's JSON document. It
	// requires 44 characters so that a fingerprint, which has 43, does not match.
	documentFile = regexp.MustCompile(`[A-Za-z0-9+/]{42}[A-Za-z0-9+/=]{2,}`)
	// publicField matches the fields of a document that hold no key, if their values have the right
	// form or are cut off. The file authority-created holds the deployment ID and a line break.
	publicField = regexp.MustCompile(`(deployment` + beforeValue + `[0-9a-f]{1,32}|` +
		`fingerprint` + beforeValue + `SHA256:[A-Za-z0-9+/]{1,43}|` +
		`published_at` + beforeValue + `[0-9T:Z-]{1,20}|` +
		`authority-created` + beforeValue + `[A-Za-z0-9+/]{1,44})(?P<after>[^A-Za-z0-9+/=]|$)`)
)

// AddQuotedPrivateKeys registers any private key in the text of a service's error. An error may
// quote a key that the provider has not read, and therefore has not registered yet.
func (r *Redactor) AddQuotedPrivateKeys(text string) {
	for _, word := range base64Word.FindAllString(text, -1) {
		if encodedPrivateKey.MatchString(word) {
			r.Add(word)
		}
	}
	if _, rest, plain := strings.Cut(text, "PRIVATE KEY-----"); plain {
		body, _, _ := strings.Cut(rest, "-----")
		r.Add(base64Word.FindAllString(body, -1)...)
	}
}

// AddStoreValue registers the content of a store or of a key file. Only the keys of a published
// authority are secret: messages name its certificates and fingerprints. In any other text, such as
// a placeholder, whatever looks like a key is secret.
func (r *Redactor) AddStoreValue(value string) {
	var document struct{ Files map[string]string }
	// A decoder finds the keys even if other text follows the document.
	decoder := json.NewDecoder(strings.NewReader(value))
	decoded, notBase64 := base64.StdEncoding.DecodeString(value)
	switch {
	case decoder.Decode(&document) == nil && len(document.Files) > 0:
		r.Add(withoutPublicParts(truncate(value[decoder.InputOffset():])))
		for name, encoded := range document.Files {
			if strings.HasSuffix(name, ".key") {
				r.Add(encoded)
				if content, err := base64.StdEncoding.DecodeString(encoded); err == nil {
					r.AddPEM(string(content))
				}
			}
		}
	case strings.HasPrefix(strings.TrimSpace(value), "{") && strings.Contains(value, `"files"`):
		r.addEncodedFiles(truncate(value)) // the document is damaged
	case publicField.MatchString(value):
		// The document has lost its quotes, or follows a login banner or a byte order mark.
		rest := withoutPublicParts(truncate(value))
		r.addEncodedFiles(rest)
		r.AddText(rest)
	case publicField.Match(decoded) && notBase64 == nil:
		r.Add(truncate(value))
		r.AddStoreValue(string(decoded))
	case !strings.HasPrefix(value, "-----BEGIN CERTIFICATE-----") || strings.Contains(value, "PRIVATE KEY"):
		r.AddText(truncate(value))
	}
}

// addEncodedFiles registers the files of a document that cannot be parsed. A file that was cut off
// still decodes up to the cut.
func (r *Redactor) addEncodedFiles(document string) {
	for _, file := range documentFile.FindAllString(document, -1) {
		r.Add(file)
		content, _ := base64.StdEncoding.DecodeString(file[:len(file)/4*4])
		if strings.Contains(string(content), "PRIVATE KEY") {
			r.AddPEM(string(content))
		}
	}
}

// withoutPublicParts removes a document's public fields, and the text's line breaks and indentation.
// A message has the same ID, fingerprints and white space in its rows, and would lose them if they
// were registered. Valid JSON stays valid, so that AddText still finds credentials by their names.
func withoutPublicParts(text string) string {
	return strings.Join(strings.Fields(publicField.ReplaceAllString(text, "${before}${after}")), " ")
}
