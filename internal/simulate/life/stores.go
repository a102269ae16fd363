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

// store performs an external action on a store. The actions "a" and "b" publish that host's
// authority.
func (env *environment) store(place, act string) error {
	switch act {
	case "delete":
		switch place {
		case "file":
			return os.RemoveAll(filepath.Join(env.root, "store", "g.json"))
		case "ssm":
			if _, ok, err := env.document(place); !ok {
				return err
			}
			return env.aws("AmazonSSM.DeleteParameter", "ssm", map[string]any{"Name": ssmName})
		}
		return nil
	case "backup":
		body, ok, err := env.document(place)
		if ok {
			env.documents[place] = body
		}
		return err
	case "restore":
		if body, ok := env.documents[place]; ok {
			return env.publish(place, body)
		}
		return nil
	case "corrupt":
		if _, ok, err := env.document(place); !ok {
			return err
		}
		return env.publish(place, "damaged")
	case "a", "b":
		body, err := env.documentOf(act)
		if err != nil || body == "" {
			return err
		}
		return env.publish(place, body)
	case "adopt-a", "adopt-b":
		return env.adopt(place, env.host(strings.TrimPrefix(act, "adopt-")))
	case "stranger": // a different authority for the same deployment, from an unknown host
		a, err := wirecert.Mint(deployment, time.Now())
		if err != nil {
			return err
		}
		body, err := wireshare.EncodeDocument(a, deployment, time.Now())
		if err != nil {
			return err
		}
		return env.publish(place, string(body))
	}
	return errors.New("nobody does " + act)
}

// adopt installs the published authority on a host that has no authority.
func (env *environment) adopt(place, dir string) error {
	body, published, err := env.document(place)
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
		return nil //nolint:nilerr // the adopt command refuses a damaged document, and changes nothing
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

func (env *environment) documentOf(host string) (string, error) {
	state, err := wirecert.Read(env.host(host), deployment)
	if err != nil || state.Authority == nil {
		return "", nil //nolint:nilerr // a host without a readable authority publishes nothing
	}
	body, err := wireshare.EncodeDocument(state.Authority, deployment, time.Now())
	return string(body), err
}

const ssmName = "/fleet/node-wire-authority"

func (env *environment) publish(place, body string) error {
	switch place {
	case "file":
		return os.WriteFile(filepath.Join(env.root, "store", "g.json"), []byte(body), 0o600)
	case "ssm":
		return env.aws("AmazonSSM.PutParameter", "ssm", map[string]any{"Name": ssmName, "Value": body,
			"Type": "SecureString", "Tier": "Intelligent-Tiering", "Overwrite": true})
	}
	if _, ok := env.account.Value("secretsmanager", region, "fleet"); !ok {
		return env.aws("secretsmanager.CreateSecret", "secretsmanager", map[string]any{"Name": "fleet",
			"SecretString": body, "ClientRequestToken": env.token()})
	}
	if env.history.deletionScheduled(env.account.Writes()) {
		if err := env.restoreSecret(); err != nil {
			return err
		}
	}
	return env.aws("secretsmanager.PutSecretValue", "secretsmanager", map[string]any{"SecretId": "fleet",
		"SecretString": body, "ClientRequestToken": env.token()})
}

// token returns an unused request token.
func (env *environment) token() string {
	env.tokens++
	return fmt.Sprintf("00000000-0000-4000-8000-%012d", env.tokens)
}

// aws calls an AWS service with a person's credentials, bypassing injected failures.
func (env *environment) aws(target, service string, input any) error {
	data, err := json.Marshal(input)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(env.ctx, http.MethodPost,
		"https://"+service+"."+region+".amazonaws.com/", bytes.NewReader(data))
	if err != nil {
		return err
	}
	request.Header.Set("X-Amz-Target", target)
	scope := strings.Join([]string{personKey, "20000101", region, service, "aws4_request"}, "/")
	request.Header.Set("Authorization",
		"AWS4-HMAC-SHA256 Credential="+scope+", SignedHeaders=host, Signature=0")
	response, err := network.Direct(env.account).RoundTrip(request)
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
func (env *environment) restoreSecret() error {
	env.lastSnapshot = nil
	return env.aws("secretsmanager.RestoreSecret", "secretsmanager", map[string]any{"SecretId": "fleet"})
}
