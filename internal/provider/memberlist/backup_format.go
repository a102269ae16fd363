package memberlist

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// backupFormat is a format in which a backup commonly reaches keys_wo in place of the plain keys.
// The format selects the text of an error, and never decides whether a value is accepted.
type backupFormat int

const (
	unrecognizedBackup backupFormat = iota
	emptyBackup
	manifestBackup
	stringDataBackup
	base64Backup
	encryptedBackup
)

// backupFormatError is a refusal of keys_wo that also says which kind of backup the first invalid
// element is.
type backupFormatError struct {
	error

	format backupFormat
}

func (e backupFormatError) Unwrap() error { return e.error }

// withBackupFormat turns the error of keys.ParseEach into a backupFormatError, so that the message
// can say how to convert the backup.
func withBackupFormat(err error, texts []string) error {
	invalid := slices.IndexFunc(texts, func(text string) bool { return !parsesAsKeys([]byte(text)) })
	if invalid < 0 {
		return err
	}
	return backupFormatError{err, detectBackupFormat(texts[invalid])}
}

func parsesAsKeys(text []byte) bool {
	_, err := keys.ParseKeys(text)
	return err == nil
}

// secretManifestPattern matches a Secret's manifest in YAML or JSON.
var secretManifestPattern = regexp.MustCompile(`\bkind"?\s*:\s*["']?Secret\b`)

func detectBackupFormat(text string) backupFormat {
	// The text is decoded as by base64decode, whose own error would quote the text.
	decoded, err := base64.StdEncoding.DecodeString(text)
	switch {
	case strings.TrimSpace(text) == "":
		return emptyBackup
	case secretManifestPattern.MatchString(text) && hasStringData(text):
		return stringDataBackup
	case secretManifestPattern.MatchString(text):
		return manifestBackup
	case err == nil && parsesAsKeys(decoded):
		return base64Backup
	case isEncrypted([]byte(text)), err == nil && isEncrypted(decoded):
		// file refuses a binary file, and its error suggests filebase64.
		return encryptedBackup
	}
	return unrecognizedBackup
}

// hasStringData parses the manifest, because kubectl's annotation can also mention stringData.
func hasStringData(manifest string) bool {
	var parsed struct {
		StringData map[string]string `json:"stringData"`
	}
	return yaml.Unmarshal([]byte(manifest), &parsed) == nil && parsed.StringData["keys"] != ""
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

// remedy says how to get the plain keys from such a backup.
func (f backupFormat) remedy() advice.Option {
	const file = `file("` + exampleBackupFileName + `")`
	switch f {
	case emptyBackup:
		return advice.Option{Text: "The value is empty. If it comes from a variable or a CI secret, " +
			"check that the variable or secret is set for this run. If it comes from a backup, check " +
			"gpg's error, and decrypt the backup again where the private key is."}
	case manifestBackup:
		return advice.Option{Text: "The value is a Secret's manifest, which holds the keys encoded in " +
			"data.keys. If the manifest is in " + exampleBackupFileName + ", set, for this instance only:",
			Line: "keys_wo = [base64decode(yamldecode(sensitive(" + file + ")).data.keys)]"}
	case stringDataBackup:
		return advice.Option{Text: "The value is a Secret's manifest, which holds the keys in " +
			"stringData.keys. If the manifest is in " + exampleBackupFileName +
			", set, for this instance only:",
			Line: "keys_wo = [yamldecode(sensitive(" + file + ")).stringData.keys]"}
	case base64Backup:
		return advice.Option{Text: "The value is still encoded, as data.keys is in kubectl's output. " +
			"If the value is in " + exampleBackupFileName + ", set, for this instance only:",
			Line: "keys_wo = [base64decode(" + file + ")]"}
	case encryptedBackup:
		return advice.Option{Text: "The value is still encrypted. Decrypt the backup to another " +
			"file, and read that file with file()."}
	case unrecognizedBackup:
	}
	return advice.Option{}
}
