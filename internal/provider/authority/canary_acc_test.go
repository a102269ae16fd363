package authority_test

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// canaries returns the values that must never leak: the credentials, each whole document, and each
// private key both as a PEM line and as its raw scalar.
func canaries(t *testing.T, documents ...string) [][]byte {
	t.Helper()
	all := [][]byte{[]byte(harness.TestSecretKey), []byte(harness.TestSessionToken)}
	for _, document := range documents {
		decoded, err := wireshare.DecodeDocument([]byte(document), wirecerttest.Deployment)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, []byte(document))
		for _, name := range []string{wirecert.KeyName, wirecert.PreviousKeyName} {
			block, _ := pem.Decode(decoded.Authority.Files()[name])
			if block == nil {
				continue
			}
			scalar := leaktest.PrivateKey(t, decoded.Authority.Files()[name])
			// Use only the first line. Later lines hold the public key, which also appears in certificates.
			all = append(all, scalar, bytes.Split(pem.EncodeToMemory(block), []byte("\n"))[1])
		}
	}
	return all
}

// Each operation must keep key material and credentials out of state, plans, private state, logs
// and output.
func TestAccWireAuthority_NeverLeaksKeysOrCredentials(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, other := c.Host(), c.Host()
		const arguments = "publish_rotations = true"
		var documents []string
		// show saves the plan and the state as JSON, so that the leak search covers both.
		show := func(s *harness.Session) { s.Shown(); s.Run(0, "show", "-json") }
		first := c.Traced(p, dir, arguments)
		first.Plan(harness.Changes) // mint
		first.ApplySaved(0)
		show(first)
		documents = append(documents, c.PublishedDocument(p))
		second := c.Traced(p, other, arguments)
		second.Plan(harness.Changes) // adopt
		second.ApplySaved(0)
		show(second)
		c.Rotate(dir)
		first.Plan(harness.Changes) // publish
		show(first)
		first.ApplySaved(0)
		documents = append(documents, c.PublishedDocument(p))
		harness.Wants(t, second.Plan(harness.Refused), "Refusing to replace the local authority")
		imported := c.Traced(p, dir, "")
		imported.Run(0, "import", harness.Authority, fmt.Sprintf("deployment=%s,state_dir=%s,%s=%s", wirecerttest.Deployment,
			dir, p.Kind, map[string]string{harness.InSecretsManager: c.Name, harness.InParameterStore: c.Prefix}[p.Kind]))
		imported.Plan(harness.Empty)
		// Errors: a service that echoes the request, a malformed document, and a denial.
		c.Rotate(dir)
		documents = append(documents, c.DocumentOf(dir))
		for _, write := range p.Writes {
			c.Proxy.Inject(moto.EchoInput(write))
		}
		first.Plan(harness.Changes)
		harness.Wants(t, first.ApplySaved(harness.Refused), "The authority was not published", "redacted")
		c.Proxy.Heal()
		c.Proxy.Inject(moto.Fault{Operation: p.Read, Act: func(x *moto.Exchange) moto.Response {
			return x.Forward().Edit(func(object map[string]any) {
				if parameter, ok := object["Parameter"].(map[string]any); ok {
					parameter["Value"] = parameter["Value"].(string) + "trailing"
					return
				}
				object["SecretString"] = object["SecretString"].(string) + "trailing"
			})
		}})
		harness.Wants(t, first.Plan(harness.Refused), "The published authority cannot be read")
		c.Proxy.Heal()
		c.Proxy.Inject(moto.Deny(p.Read))
		harness.Wants(t, first.Plan(harness.Refused), "AccessDenied")
		for _, s := range []*harness.Session{first, second, imported} {
			s.WantNoCanaries(canaries(t, documents...))
		}
		first.Write("x", documents[0])
		if _, err := acctest.Leaks(first.Path(""), canaries(t, documents...)); err == nil {
			t.Error("the search finds nothing")
		}
	})
}
