package wireshare

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// NotADocumentError says that a store holds something recognizable that is not a damaged document,
// so that restoring an earlier version is the wrong advice. The error matches ErrDocument.
type NotADocumentError struct{ finding, remedy string }

func (e *NotADocumentError) Error() string { return strings.TrimSuffix(e.finding+". "+e.remedy, ". ") }
func (e *NotADocumentError) Unwrap() error { return ErrDocument }

// wrappings are encodings that other tools put around a document. They are reported and not
// decoded, because billet reads the same parameter and would refuse them.
var wrappings = []struct {
	pattern *regexp.Regexp
	err     NotADocumentError
}{
	{regexp.MustCompile(`^\x{FEFF}`), NotADocumentError{
		"the document starts with a byte order mark",
		"Save the document as UTF-8 without the mark, or pipe it through:" + paste.Block("tail -c +4")}},
	// Each invalid byte matches U+FFFD.
	{regexp.MustCompile(`^\x{FFFD}{2}\x00?\{`), NotADocumentError{
		"the document is UTF-16 with a byte order mark, as Windows PowerShell writes it",
		"Pipe the document through:" + paste.Block("iconv -f UTF-16 -t UTF-8")}},
	{regexp.MustCompile(`^\s*(\{\s*"ARN"\s*:|(ARN: )?arn:[\w-]+:secretsmanager:)|"SecretString"\s*:`),
		NotADocumentError{
			"the value is the whole output of aws secretsmanager get-secret-value",
			"Fetch only the secret's value:" + paste.Block(
				"aws secretsmanager get-secret-value --secret-id NAME --region REGION --query SecretString --output text")}},
	{regexp.MustCompile(`^\s*(\{\s*"Parameter"\s*:|PARAMETER\t|Parameter:)`), NotADocumentError{
		"the value is the whole output of aws ssm get-parameter",
		"Fetch only the parameter's value:" + paste.Block(
			"aws ssm get-parameter --name NAME --region REGION --with-decryption --query Parameter.Value --output text")}},
	{regexp.MustCompile(`^\s*\{\s*"request_id"\s*:|^=+ (Secret Path|Data) =`), NotADocumentError{
		"the value is the whole output of vault kv get",
		"Fetch only the field that holds the document:" + paste.Block("vault kv get -field=FIELD PATH")}},
	{regexp.MustCompile(`^\s*"\{(\\[nrt]|\s)*\\"`), NotADocumentError{
		"the document is quoted as a JSON string",
		"Give the AWS CLI --output text, or pipe the string through:" + paste.Block("jq -r .")}},
	{regexp.MustCompile(`^\s*(-----BEGIN (PGP MESSAGE|AGE ENCRYPTED FILE)-----|age-encryption\.org/|\x{FFFD})`),
		NotADocumentError{"the value is binary, or a backup that was not decrypted",
			"Decrypt a backup with gpg or age first"}},
	// This is {"deployment in base64.
	{regexp.MustCompile(`^\s*eyJkZXBsb3ltZW50`), NotADocumentError{
		"the document is encoded in base64", "Pipe the value through:" + paste.Block("base64 -d")}},
}

// ErrPlaceholder says that the value has no trace of a document.
var ErrPlaceholder = &NotADocumentError{finding: "the store's value is not an authority"}

// documentTrace matches what is left of a damaged document: a field name, or the base64 of a file.
var documentTrace = regexp.MustCompile(`(?i)"(deployment|fingerprint|published_at|files)"|LS0tLS1`)

// recognizeMistake identifies content that was stored by mistake in place of a document. It returns
// nil if the body may be a damaged document.
func recognizeMistake(body []byte) *NotADocumentError {
	for i := range wrappings {
		if wrappings[i].pattern.Match(body) {
			return &wrappings[i].err
		}
	}
	text := bytes.TrimSpace(body)
	if len(text) == 0 || !utf8.Valid(text) || text[0] == 0 || documentTrace.Match(text) ||
		text[0] == '{' && !json.Valid(text) {
		return nil
	}
	return ErrPlaceholder
}
