package memberlist

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// backupForm is a form in which a backup commonly reaches keys_wo in place of the plain keys. A
// form only words an error: it never decides whether a value is accepted.
type backupForm int

const (
	otherForm backupForm = iota
	emptyForm
	manifestForm
	encodedForm
	encryptedForm
)

// formError is a refusal of keys_wo, with the form of the first invalid text.
type formError struct {
	error

	form backupForm
}

func (e formError) Unwrap() error { return e.error }

// withForm adds the form of the first invalid text to the error of keys.ParseEach.
func withForm(err error, texts []string) error {
	invalid := slices.IndexFunc(texts, func(text string) bool { return !holdsKeys([]byte(text)) })
	if invalid < 0 {
		return err
	}
	return formError{err, formOf(texts[invalid])}
}

func holdsKeys(text []byte) bool {
	_, err := keys.ParseKeys(text)
	return err == nil
}

// secretKind matches a Secret's manifest in YAML or JSON.
var secretKind = regexp.MustCompile(`\bkind"?\s*:\s*["']?Secret\b`)

func formOf(text string) backupForm {
	// The text is decoded as by base64decode, whose own error would quote the text.
	decoded, err := base64.StdEncoding.DecodeString(text)
	switch {
	case strings.TrimSpace(text) == "":
		return emptyForm
	case secretKind.MatchString(text):
		return manifestForm
	case err == nil && holdsKeys(decoded):
		return encodedForm
	case isEncrypted([]byte(text)), err == nil && isEncrypted(decoded):
		// file refuses a binary file, and its error suggests filebase64.
		return encryptedForm
	}
	return otherForm
}

// isEncrypted recognizes the output of gpg and of openssl enc.
func isEncrypted(data []byte) bool {
	// An OpenPGP message begins with a session key packet: a tag, a length and a version (RFC 9580).
	var version byte
	switch {
	case len(data) < 4:
		return false
	case data[0] == 0x85, data[0] == 0xc1 && data[1] >= 192: // the length has two bytes
		version = data[3]
	case slices.Contains([]byte{0x84, 0x8c, 0xc1, 0xc3}, data[0]):
		version = data[2]
	}
	return 3 <= version && version <= 6 || bytes.HasPrefix(data, []byte("Salted__")) ||
		bytes.Contains(data, []byte("-----BEGIN PGP MESSAGE-----"))
}

// remedy names the form and says how to get the keys from it. The remedy for otherForm is "".
func (f backupForm) remedy() string {
	const file = `file("` + backupFile + `")`
	switch f {
	case emptyForm:
		return "The value is empty, as a backup is after gpg has failed to decrypt it. Check gpg's " +
			"error, and decrypt the backup again where the private key is. For the command, " +
			seeRestoreGuide
	case manifestForm:
		return "The value is a Secret's manifest, which holds the keys encoded in data.keys. If the " +
			"manifest is in " + backupFile + ", set:" +
			paste.Block("keys_wo = [base64decode(yamldecode(sensitive("+file+")).data.keys)]")
	case encodedForm:
		return "The value is still encoded, as data.keys is in kubectl's output. If the value is in " +
			backupFile + ", set:" + paste.Block("keys_wo = [base64decode("+file+")]")
	case encryptedForm:
		return "The value is still encrypted. Decrypt the backup to another file, and read that file " +
			"with file(). For the command, " + seeRestoreGuide
	case otherForm:
	}
	return ""
}
