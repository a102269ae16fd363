package scenarios_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func fileWith(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func privateKey(t *testing.T) (pem, scalar string) {
	t.Helper()
	pair, err := wirecerttest.NewPair(wirecerttest.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return string(pair.KeyPEM), string(leaktest.PrivateKey(t, pair.KeyPEM))
}

// A credential program can print secrets that it fetched itself, in a shell trace or an error
// message.
func TestRedaction_HidesSecretsInCredentialProgramOutput(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	const password = "Xy8Q~kT3vB.mW9-zR5nLp7Hd2Gf6Js1Qa"
	signature := make([]byte, 256) // RS256
	for i := range signature {
		signature[i] = byte(i*i*7 + i*131 + 89)
	}
	jwt := "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhZGEiLCJqdGkiOiI3In0." + base64.RawURLEncoding.EncodeToString(signature)
	key, scalar := privateKey(t)
	for name, c := range map[string]struct{ script, content, secret string }{
		"a private key in a variable":   {`set -x; KEY=$(cat FILE); exit 1`, key, scalar},
		"a private key that is printed": {`cat FILE >&2; exit 1`, key, scalar},
		"a private key in JSON": {`cat FILE >&2; exit 1`,
			`{"type":"service_account","private_key":"` + strings.ReplaceAll(key, "\n", `\n`) + `"}`, scalar},
		"a kubeconfig": {`cat FILE >&2; exit 1`,
			"users:\n- name: a\n  user:\n    client-key-data: " + base64.StdEncoding.EncodeToString([]byte(key)) + "\n",
			scalar},
		"an ExecCredential whose pipeline fails": {`set -x; REPLY=$(cat FILE); echo "$REPLY" | no-such-jq`,
			`{"kind":"ExecCredential","status":{"clientKeyData":"` + strings.ReplaceAll(key, "\n", `\n`) + `"}}`, scalar},
		"a password after -p": {`set -x; : az login --service-principal -u 1b2c -p "$(cat FILE)" --tenant t; exit 1`,
			password, password},
		"a token passed to another command": {`set -x; echo "$(cat FILE)" >/dev/null; exit 1`, jwt, string(signature)},
		"a session cookie": {`cat FILE >&2; exit 22`,
			"< HTTP/2 302\n< set-cookie: KEYCLOAK_IDENTITY=" + jwt + "; Version=1; Path=/realms/x/\n", string(signature)},
		"a token in a sentence": {`echo "error: token $(cat FILE) has expired" >&2; exit 1`, jwt, string(signature)},
		// A control case, which is known to be redacted.
		"control": {`set -x; TOKEN=$(cat FILE); exit 1`, password, password},
	} {
		env := newEnvironment(t, "")
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{secretBlock("")}})
		config.Providers[""]["kubernetes"] = map[string]any{"host": "https://cluster.test", "exec": map[string]any{
			"api_version": "client.authentication.k8s.io/v1", "command": "sh",
			"args": []any{"-c", strings.ReplaceAll(c.script, "FILE", fileWith(t, "fetched", c.content))}}}
		_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
		if !diags.HasError("Kubernetes credential plugin failed") {
			t.Errorf("%s: no error", name)
		}
		if leaktest.Shows(diags.String(), c.secret) {
			t.Errorf("%s: SHOWN:\n%s", name, diags)
		}
		// Run the same program as an AWS credential_process.
		script := fileWith(t, "login", strings.ReplaceAll(c.script, "FILE", fileWith(t, "fetched", c.content)))
		config = env.withProvider(terraform.Config{Resources: []terraform.Resource{
			authorityIn("secrets_manager", "secret_id", "fleet")(t.TempDir())}})
		config.Providers[""]["aws"] = map[string]any{"region": "eu-west-1", "profile": "x", "skip_metadata_api_check": true,
			"shared_config_files": []any{fileWith(t, "config", "[profile x]\ncredential_process = sh "+script+"\n")}}
		_, diags = env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
		if !strings.Contains(diags.String(), "Its standard error") {
			t.Errorf("%s, AWS: %s", name, diags)
		}
		if leaktest.Shows(diags.String(), c.secret) {
			t.Errorf("%s, AWS: SHOWN:\n%s", name, diags)
		}
	}
}

// privateOf returns the decoded private state of the instance at the address.
func privateOf(t *testing.T, state terraform.State, address string) string {
	t.Helper()
	object := state.Instances[address].Current
	if object == nil {
		t.Fatal("no object")
	}
	var all map[string][]byte
	if err := json.Unmarshal(object.Private, &all); err != nil {
		t.Fatalf("%v: %s", err, object.Private)
	}
	var text strings.Builder
	for name, value := range all {
		fmt.Fprintf(&text, "%s = %s\n", name, value)
	}
	return text.String()
}

// A failed refresh stores its cause in the private state, and the cause includes the program's
// output.
func TestRedaction_KeepsCredentialProcessOutputOutOfState(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	key, scalar := privateKey(t)
	env := newEnvironment(t, t.TempDir())
	config := terraform.Config{Resources: []terraform.Resource{
		authorityIn("secrets_manager", "secret_id", "fleet")(env.root)}}
	state := env.mustCreate(config)
	again := env.withProvider(config)
	again.Providers[""]["aws"] = map[string]any{"region": "eu-west-1", "profile": "x", "skip_metadata_api_check": true,
		"shared_config_files": []any{fileWith(t, "config", "[profile x]\ncredential_process = sh -c 'set -x; KEY=$(cat "+
			fileWith(t, "key.pem", key)+"); exit 1'\n")}}
	plan, diags := env.core.Plan(t.Context(), again, state, terraform.Options{RefreshOnly: true})
	if leaktest.Shows(diags.String(), scalar) {
		t.Errorf("SHOWN:\n%s", diags)
	}
	if plan == nil {
		t.Fatal(diags)
	}
	if kept := privateOf(t, plan.Refreshed, "billet_wire_authority.a"); leaktest.Shows(kept, scalar) {
		t.Errorf("KEPT IN THE STATE:\n%s", kept)
	}
}

// In CodeBuild and ECS, anyone who knows this path can fetch the task's credentials.
func TestRedaction_HidesContainerCredentialsPath(t *testing.T) {
	const id = "3f6b8c2e-9d41-4a7b-8e55-0c1d2f3a4b5c"
	t.Setenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/credentials/"+id) // for the SDK
	env := newEnvironment(t, t.TempDir())
	env.core = &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(name string) (string, bool) {
			if name != "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI" {
				return "", false
			}
			return "/v2/credentials/" + id, true
		}, Transport: env.net,
	})}
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{
		authorityIn("secrets_manager", "secret_id", "fleet")(env.root)}})
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{
		authorityIn("secrets_manager", "secret_id", "fleet")(env.root)}})
	config.Providers[""]["aws"] = map[string]any{"region": "eu-west-1", "max_retries": 0}
	env.net.Decide(func(network.Request) network.Fault { return network.Fault{Kind: network.Refused} })
	if plan, _ := env.core.Plan(t.Context(), config, state, terraform.Options{RefreshOnly: true}); plan == nil ||
		leaktest.Shows(privateOf(t, plan.Refreshed, "billet_wire_authority.a"), id) {
		t.Error("KEPT IN THE STATE")
	}
	_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if !diags.HasError("AWS credentials could not be verified") || leaktest.Shows(diags.String(), id) {
		t.Errorf("SHOWN:\n%s", diags)
	}
}

// A webhook prints the rejected data one byte per line, as JSON.stringify(buffer, null, 2), Rust's
// {:#?} and YAML do.
func TestRedaction_HidesKeyPrintedOneBytePerLine(t *testing.T) {
	env := newEnvironment(t, "")
	config := terraform.Config{Resources: []terraform.Resource{secretBlock("")}}
	state := env.mustCreate(config)
	config.Resources[0].Values["labels"] = map[string]any{"team": "net"}
	var key []byte
	env.cluster.Admit(kubesim.Admission{Validate: func(r *kubesim.Review) *kubesim.Denial {
		if r.New == nil {
			return nil
		}
		key, _ = base64.StdEncoding.DecodeString(strings.TrimSpace(string(r.New.Data["keys"])))
		numbers := make([]int, len(key))
		for i, b := range key {
			numbers[i] = int(b)
		}
		text, _ := json.MarshalIndent(map[string]any{"type": "Buffer", "data": numbers}, "", "  ")
		return kubesim.DeniedByWebhook("no-secrets", "not allowed: "+string(text))
	}})
	_, diags := env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{})
	live, _ := base64.StdEncoding.DecodeString(strings.TrimSpace(string(
		env.cluster.Secret("kube-system", "antrea-memberlist-keys").Data["keys"])))
	if string(live) != string(key) {
		t.Fatal("not the live key")
	}
	if text := strings.Join(strings.Fields(diags.String()), " "); !strings.Contains(text, "not allowed") || leaktest.Shows(text, key) {
		t.Errorf("SHOWN:\n%s", diags)
	}
}

// A program may echo arguments that it does not understand.
func TestRedaction_HidesPasswordInExecArguments(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	const password = "Xy8Q~kT3vB.mW9-zR5nLp7Hd2Gf6Js1Qa"
	for _, flag := range []string{"-p", "--password", "-w"} {
		env := newEnvironment(t, "")
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{secretBlock("")}})
		config.Providers[""]["kubernetes"] = map[string]any{"host": "https://cluster.test", "exec": map[string]any{
			"api_version": "client.authentication.k8s.io/v1", "command": "sh",
			"args": []any{"-c", `echo "unknown command: login $*" >&2; exit 2`, "login", "-u", "ada", flag, password}}}
		_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
		if !strings.Contains(diags.String(), "unknown command") || leaktest.Shows(diags.String(), password) {
			t.Errorf("%s: SHOWN:\n%s", flag, diags)
		}
	}
}

// A token that is not a JWT is given in place of a context name.
func TestRedaction_HidesTokenGivenAsContext(t *testing.T) {
	const token = "sha256~Yk3vQ8mTx1Wp9rLc2yHdZn5bVg7JsRf4KqEaUo1"
	env := newEnvironment(t, "")
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{secretBlock("")}})
	config.Providers[""]["kubernetes"] = map[string]any{"config_path": fileWith(t, "config",
		"apiVersion: v1\nkind: Config\ncontexts: [{name: prod, context: {cluster: c}}]\nclusters: [{name: c, cluster: {server: https://x.test}}]\n"),
		"config_context": token}
	_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if !diags.HasError("Invalid connection setting") || leaktest.Shows(diags.String(), strings.TrimPrefix(token, "sha256~")) {
		t.Errorf("SHOWN:\n%s", diags)
	}
}
