package wireshare

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// wireDocument is the JSON form of a document. The keys of Files are the file names that wirecert
// allows, without a directory.
type wireDocument struct {
	Deployment  string            `json:"deployment"`
	Fingerprint string            `json:"fingerprint"`
	PublishedAt string            `json:"published_at"`
	Files       map[string]string `json:"files"`
}

// ErrDocument means that the published value is not a valid document. The wrapping error says what
// is wrong without quoting the value.
var ErrDocument = errors.New("the published document is malformed")

// ErrNotText means that the store was read, and holds a binary value.
var ErrNotText = errors.New("the published value is not text")

// MaxDocument is the largest document, in bytes, that is read.
const MaxDocument = 1 << 20

// documentFields are the fields that every document has.
var documentFields = []string{"deployment", "fingerprint", "published_at", "files"}

// isDocumentField matches a key as encoding/json, and therefore billet, does.
func isDocumentField(key string) bool {
	return slices.ContainsFunc(documentFields, func(field string) bool {
		return strings.EqualFold(field, key)
	})
}

// parseDocument parses a document. If the body is not a document, the error describes what kind of
// content was found.
func parseDocument(body []byte) (wireDocument, error) {
	if len(body) > MaxDocument {
		return wireDocument{}, malformed("it is larger than 1 MiB")
	}
	if len(bytes.TrimSpace(body)) == 0 {
		return wireDocument{}, malformed("it is empty")
	}
	doc, err := parseFields(body)
	if err != nil {
		if mistake := recognizeMistake(body); mistake != nil {
			return wireDocument{}, mistake
		}
	}
	return doc, err
}

// parseFields reads the JSON object token by token. The standard decoder would let the last of two
// equal keys win and match names in any case, so two readers could see two authorities in one
// document. Errors of the decoder are dropped, because they quote the input.
func parseFields(body []byte) (wireDocument, error) {
	if !utf8.Valid(body) {
		return wireDocument{}, malformed("it is not UTF-8")
	}
	var doc wireDocument
	// A line break after a cut would otherwise count as a syntax error.
	dec := json.NewDecoder(bytes.NewReader(bytes.TrimRight(body, " \t\r\n")))
	seen, err := parseObject(dec, func(key string) error {
		switch key {
		case "deployment":
			return parseString(dec, &doc.Deployment)
		case "fingerprint":
			return parseString(dec, &doc.Fingerprint)
		case "published_at":
			return parseString(dec, &doc.PublishedAt)
		case "files":
			return parseFiles(dec, &doc)
		}
		if isDocumentField(key) {
			return malformed("a field name is not in lower case")
		}
		// billet ignores unknown fields and updates itself, so a newer billet may add a field.
		if err := dec.Decode(new(json.RawMessage)); err != nil {
			return notJSON(err)
		}
		return nil
	})
	if err != nil {
		return wireDocument{}, err
	}
	if slices.ContainsFunc(documentFields, func(field string) bool { return !seen[field] }) {
		return wireDocument{}, malformed(
			"it lacks one of the fields deployment, fingerprint, published_at and files")
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return wireDocument{}, malformed("data follows the JSON object")
	}
	return doc, nil
}

func parseFiles(dec *json.Decoder, doc *wireDocument) error {
	doc.Files = map[string]string{}
	_, err := parseObject(dec, func(name string) error {
		var text string
		if err := parseString(dec, &text); err != nil {
			return err
		}
		doc.Files[name] = text
		return nil
	})
	return err
}

// parseObject reads an object, calls value for every key, refuses a key that comes twice, and
// returns the keys.
func parseObject(dec *json.Decoder, value func(key string) error) (map[string]bool, error) {
	if token, err := dec.Token(); err != nil {
		return nil, notJSON(err)
	} else if token != json.Delim('{') {
		return nil, malformed("a JSON object was expected")
	}
	seen := map[string]bool{}
	for dec.More() {
		token, err := dec.Token()
		key, ok := token.(string)
		if err != nil || !ok {
			return nil, notJSON(err)
		}
		if seen[key] {
			return nil, malformed("a key appears twice")
		}
		seen[key] = true
		if err := value(key); err != nil {
			return nil, err
		}
	}
	if token, err := dec.Token(); err != nil || token != json.Delim('}') {
		return nil, notJSON(err)
	}
	return seen, nil
}

func parseString(dec *json.Decoder, into *string) error {
	token, err := dec.Token()
	if err != nil {
		return notJSON(err)
	}
	text, ok := token.(string)
	if !ok {
		return malformed("a field is not a string")
	}
	*into = text
	return nil
}

// notJSON describes an error of the decoder without its text.
func notJSON(err error) error {
	// After More, Go 1.27 reports the input's end as a syntax error that only its text identifies.
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		ok && syntax.Error() == "unexpected end of JSON input" {
		return malformed("it ends early")
	}
	return malformed("it is not valid JSON")
}

func malformed(detail string) error { return fmt.Errorf("%w: %s", ErrDocument, detail) }
