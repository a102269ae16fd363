package wireshare

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Document is a published authority that passed every check.
type Document struct {
	// Authority holds the carried files, private keys included.
	Authority *wirecert.Authority
	// PublishedAt is the time of publication, in UTC. No decision depends on it.
	PublishedAt time.Time
}

// EncodeDocument returns the document that publishes the authority of the deployment. It holds
// private keys.
func EncodeDocument(
	a *wirecert.Authority, deployment string, publishedAt time.Time,
) ([]byte, error) {
	doc := wireDocument{
		Deployment:  deployment,
		Fingerprint: a.Info().Fingerprint,
		PublishedAt: publishedAt.UTC().Format(time.RFC3339),
		Files:       map[string]string{},
	}
	for name, data := range a.Files() {
		doc.Files[name] = base64.StdEncoding.EncodeToString(data)
	}
	body, err := json.Marshal(doc)
	if err != nil {
		return nil, fmt.Errorf("encode the document: %w", err)
	}
	return body, nil
}

// DecodeDocument parses a published document. It refuses JSON that a different parser could read
// differently, and files that would be refused on disk.
func DecodeDocument(body []byte, deployment string) (*Document, error) {
	doc, err := parseDocument(body)
	if err != nil {
		return nil, err
	}
	if err := checkDocumentDeployment(doc.Deployment, deployment); err != nil {
		return nil, err
	}
	published, err := time.Parse(time.RFC3339, doc.PublishedAt)
	if err != nil {
		return nil, malformed("published_at is not an RFC 3339 time")
	}
	files := wirecert.Files{}
	for name, text := range doc.Files {
		data, err := decodeFile(text)
		if err != nil {
			return nil, err
		}
		files[name] = data
	}
	authority, err := wirecert.CheckFiles(files, deployment, func(name string) string {
		return "published " + name
	})
	if err != nil {
		return nil, err
	}
	if actual := authority.Info().Fingerprint; doc.Fingerprint != actual {
		stated, err := wirecert.ParseFingerprint(doc.Fingerprint)
		if err != nil || stated != doc.Fingerprint { // any other text may be a key
			stated = "not a fingerprint"
		}
		return nil, malformed("its fingerprint field is " + stated + ", but its certificate has " + actual)
	}
	return &Document{Authority: authority, PublishedAt: published.UTC()}, nil
}

// DeploymentOf returns the deployment ID in a document, for callers that do not know the ID yet.
// DecodeDocument makes the other checks.
func DeploymentOf(body []byte) (string, error) {
	doc, err := parseDocument(body)
	if err != nil {
		return "", err
	}
	return doc.Deployment, checkDocumentDeployment(doc.Deployment, doc.Deployment)
}

func checkDocumentDeployment(found, want string) error {
	if err := wirecert.CheckDeployment(found); err != nil {
		return fmt.Errorf("published deployment: %w", err)
	}
	if found != want {
		return fmt.Errorf("the published authority: %w: it belongs to %s, not to %s",
			wirecert.ErrDeployment, found, want)
	}
	return nil
}

// decodeFile accepts only padded standard base64 on one line. The explicit check is needed because
// the decoder skips line breaks.
func decodeFile(text string) ([]byte, error) {
	for _, c := range text {
		if c == '\n' || c == '\r' {
			return nil, malformed("a file holds line breaks in its base64")
		}
	}
	data, err := base64.StdEncoding.Strict().DecodeString(text)
	if err != nil {
		return nil, malformed("a file is not standard base64")
	}
	return data, nil
}
