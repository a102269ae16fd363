package life

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// store is what somebody else does where authorities are published. from is a host that publishes
// what it holds.
func (w *world) store(place, act string) error {
	switch act {
	case "delete":
		switch place {
		case "file":
			return os.RemoveAll(filepath.Join(w.root, "store", "g.json"))
		case "ssm":
			if _, ok, err := w.document(place); !ok {
				return err
			}
			return w.aws("AmazonSSM.DeleteParameter", "ssm", map[string]any{"Name": ssmName})
		}
		return nil
	case "backup":
		body, ok, err := w.document(place)
		if ok {
			w.documents[place] = body
		}
		return err
	case "restore":
		if body, ok := w.documents[place]; ok {
			return w.publish(place, body)
		}
		return nil
	case "a", "b":
		body, err := w.documentOf(act)
		if err != nil || body == "" {
			return err
		}
		return w.publish(place, body)
	case "adopt-a", "adopt-b":
		return w.adopt(place, w.host(strings.TrimPrefix(act, "adopt-")))
	case "stranger": // another authority of the same deployment, from a host that nobody knows
		a, err := wirecert.Mint(deployment, time.Now())
		if err != nil {
			return err
		}
		body, err := wireshare.EncodeDocument(a, deployment, time.Now())
		if err != nil {
			return err
		}
		return w.publish(place, string(body))
	}
	return errors.New("nobody does " + act)
}

// adopt installs the published authority on a host that has no authority.
func (w *world) adopt(place, dir string) error {
	body, published, err := w.document(place)
	if !published {
		return err
	}
	entries, err := os.ReadDir(filepath.Join(dir, "ca"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if len(entries) > 0 {
		return nil
	}
	document, err := wireshare.DecodeDocument([]byte(body), deployment)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	writer := wirecert.NewWriter(dir, deployment)
	if err := writer.Identify(); err != nil {
		return err
	}
	return writer.Install(document.Authority)
}

func (w *world) documentOf(host string) (string, error) {
	state, err := wirecert.Read(w.host(host), deployment)
	if err != nil || state.Authority == nil {
		return "", nil //nolint:nilerr // a host without a readable authority publishes nothing
	}
	body, err := wireshare.EncodeDocument(state.Authority, deployment, time.Now())
	return string(body), err
}

const ssmName = "/fleet/node-wire-authority"

func (w *world) publish(place, body string) error {
	switch place {
	case "file":
		return os.WriteFile(filepath.Join(w.root, "store", "g.json"), []byte(body), 0o600)
	case "ssm":
		return w.aws("AmazonSSM.PutParameter", "ssm", map[string]any{"Name": ssmName, "Value": body,
			"Type": "SecureString", "Tier": "Intelligent-Tiering", "Overwrite": true})
	}
	if _, ok := w.account.Value("secretsmanager", region, "fleet"); !ok {
		return w.aws("secretsmanager.CreateSecret", "secretsmanager", map[string]any{"Name": "fleet",
			"SecretString": body, "ClientRequestToken": w.token()})
	}
	if w.memory.scheduled(w.account.Writes()) {
		if err := w.restoreSecret(); err != nil {
			return err
		}
	}
	return w.aws("secretsmanager.PutSecretValue", "secretsmanager", map[string]any{"SecretId": "fleet",
		"SecretString": body, "ClientRequestToken": w.token()})
}

// token is a request token that was not used before.
func (w *world) token() string {
	w.tokens++
	return fmt.Sprintf("00000000-0000-4000-8000-%012d", w.tokens)
}

// aws calls a service as a person, past every fault.
func (w *world) aws(target, service string, input any) error {
	data, err := json.Marshal(input)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(w.ctx, http.MethodPost,
		"https://"+service+"."+region+".amazonaws.com/", bytes.NewReader(data))
	if err != nil {
		return err
	}
	request.Header.Set("X-Amz-Target", target)
	scope := strings.Join([]string{personKey, "20000101", region, service, "aws4_request"}, "/")
	request.Header.Set("Authorization",
		"AWS4-HMAC-SHA256 Credential="+scope+", SignedHeaders=host, Signature=0")
	response, err := network.Direct(w.account).RoundTrip(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s: %s", target, response.Status)
	}
	return nil
}

// restoreSecret cancels the scheduled deletion of the store.
func (w *world) restoreSecret() error {
	w.sight = nil
	return w.aws("secretsmanager.RestoreSecret", "secretsmanager", map[string]any{"SecretId": "fleet"})
}
