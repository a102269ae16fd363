package scenarios_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// A second AWS account, and the prefix of its access keys. A simulated account has a fixed ID, so
// RoundTrip substitutes this ID in requests and responses.
const (
	otherAccount = "210987654321"
	otherKeys    = "AKIAOTHER"
)

// accounts simulates two AWS accounts, to which the hosts of one fleet publish.
type accounts struct {
	t          *testing.T
	own, other *awssim.Account
	root       string
	aws        map[string]any
	core       *terraform.Core
	state      terraform.State
}

func newAccounts(t *testing.T) *accounts {
	a := &accounts{t: t, own: awssim.New(awssim.Options{}), other: awssim.New(awssim.Options{Seed: 7}), root: t.TempDir(),
		aws: map[string]any{"region": "eu-west-1", "access_key": "AKIAOWN000000000000", "secret_key": providerSecretKey,
			"skip_metadata_api_check": true}}
	a.core = &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(string) (string, bool) { return "", false }, Transport: a})}
	return a
}

// RoundTrip implements http.RoundTripper. An ARN in the request selects the account; otherwise the
// credentials select the account.
func (a *accounts) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	account, to := a.own, awssim.AccountID
	if bytes.Contains(body, []byte(":"+otherAccount+":secret")) ||
		strings.Contains(r.Header.Get("Authorization"), otherKeys) && !bytes.Contains(body, []byte(":"+awssim.AccountID+":secret")) {
		account, to = a.other, otherAccount
	}
	body = bytes.ReplaceAll(body, []byte(otherAccount), []byte(awssim.AccountID))
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	response, err := network.Direct(account).RoundTrip(r)
	if err != nil {
		return nil, err
	}
	output, err := io.ReadAll(response.Body)
	output = bytes.ReplaceAll(output, []byte(awssim.AccountID), []byte(to))
	response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(output)), int64(len(output))
	response.Header.Del("Content-Length")
	return response, err
}

// call performs an operation on the secret "fleet" in eu-west-1, outside Terraform.
func (a *accounts) call(keys, operation, name string) (output map[string]any) {
	a.t.Helper()
	body, _ := json.Marshal(map[string]any{name: "fleet"})
	request, err := http.NewRequestWithContext(a.t.Context(), http.MethodPost, "https://secretsmanager.eu-west-1.amazonaws.com/",
		bytes.NewReader(body))
	if err != nil {
		a.t.Fatal(err)
	}
	request.Header.Set("X-Amz-Target", "secretsmanager."+operation)
	request.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential="+keys+
		"/20000101/eu-west-1/secretsmanager/aws4_request, SignedHeaders=host, Signature=0")
	response, err := a.RoundTrip(request)
	if err != nil {
		a.t.Fatal(err)
	}
	if err := json.NewDecoder(response.Body).Decode(&output); err != nil {
		a.t.Fatal(err)
	}
	return output
}

func (a *accounts) arn(keys string) string {
	text, _ := a.call(keys, "DescribeSecret", "SecretId")["ARN"].(string)
	return text
}

func (a *accounts) on(address, host, secret, policy string) terraform.Resource {
	return terraform.Resource{Address: "billet_wire_authority." + address, Type: "billet_wire_authority", Values: map[string]any{
		"deployment": wirecerttest.Deployment, "state_dir": filepath.Join(a.root, host), "deletion_policy": policy,
		"store": map[string]any{"secrets_manager": map[string]any{"secret_id": secret}}}}
}

func (a *accounts) run(options terraform.Options, resources ...terraform.Resource) {
	a.t.Helper()
	state, diags := a.core.Run(a.t.Context(), terraform.Config{Resources: resources,
		Providers: map[string]map[string]any{"": {"aws": a.aws}}}, a.state, options)
	a.state = state
	if diags.HasErrors() {
		a.t.Error(diags)
	}
}

// A secret that is named by its ARN stays the same secret under any region or credentials.
func TestAuthority_ARNStoreIgnoresRegionAndCredentialChanges(t *testing.T) {
	t.Parallel()
	for _, change := range [][2]string{{"region", "us-west-2"}, {"access_key", otherKeys + "0000000000"}} {
		a := newAccounts(t)
		a.run(terraform.Options{}, a.on("a", "a", "fleet", "retain"))
		arn := a.arn("AKIAOWN")
		if change[0] == "region" {
			a.run(terraform.Options{}, a.on("a", "a", arn, "retain"))
		}
		a.aws[change[0]] = change[1]
		a.run(terraform.Options{}, a.on("a", "a", arn, "retain"))
		for _, elsewhere := range []*awssim.Account{a.own, a.other} {
			if _, found := elsewhere.Value(awssim.SecretsManager, "us-west-2", "fleet"); found {
				t.Errorf("%s: the private keys are in another place, too", change[0])
			}
		}
	}
}

// Without STS the caller's account is unknown, but the secret's ARN still identifies the account.
func TestAuthority_DetectsMoveToAnotherAccountWithoutSTS(t *testing.T) {
	t.Parallel()
	a := newAccounts(t)
	a.aws["skip_credentials_validation"] = true
	a.call(otherKeys, "CreateSecret", "Name")
	a.run(terraform.Options{}, a.on("a", "a", "fleet", "retain"))
	arn := a.arn(otherKeys)
	a.run(terraform.Options{}, a.on("a", "a", arn, "retain"))
	a.state = terraform.State{}
	a.run(terraform.Options{}, a.on("b", "b", arn, "retain"))
	f := harness.NewFleet(t)
	if f.Local(filepath.Join(a.root, "a")) != f.Local(filepath.Join(a.root, "b")) {
		t.Error("the fleet has two authorities")
	}
}

func TestAuthority_DestroyDeletesCopiesInBothAccounts(t *testing.T) {
	t.Parallel()
	a := newAccounts(t)
	a.call(otherKeys, "CreateSecret", "Name")
	for _, policy := range []string{"retain", "delete_published"} {
		a.run(terraform.Options{}, a.on("a", "a", "fleet", policy), a.on("copy", "a", a.arn(otherKeys), policy))
	}
	a.run(terraform.Options{Destroy: true})
	for _, keys := range []string{"AKIAOWN", otherKeys} {
		if a.call(keys, "DescribeSecret", "SecretId")["DeletedDate"] == nil {
			t.Errorf("the secret of %s is there, with the private keys", keys)
		}
	}
}

// One host publishes its rotation in the same run that changes an argument of the second host.
func TestAuthority_AppliesArgumentChangeWhileAnotherHostRotates(t *testing.T) {
	t.Parallel()
	a := newAccounts(t)
	first := a.on("a", "a", "fleet", "retain")
	first.Values["publish_rotations"] = true
	a.run(terraform.Options{}, first, a.on("b", "b", "fleet", "retain"))
	harness.NewFleet(t).Rotate(filepath.Join(a.root, "a"))
	a.run(terraform.Options{}, first, a.on("b", "b", "fleet", "delete_published"))
}
