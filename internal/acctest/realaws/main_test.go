package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/iam"
	"github.com/aws/aws-sdk-go-v2/service/kms"
	kmstypes "github.com/aws/aws-sdk-go-v2/service/kms/types"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

const motoAccount = "123456789012"

// useMoto points the environment at moto, in a region that the other tests do not use. Like an
// inspecting proxy, the endpoint is trusted only through AWS_CA_BUNDLE.
func useMoto(t *testing.T) *moto.Proxy {
	t.Helper()
	proxy, authority := moto.Shared(t).ProxyTLS(t)
	bundle, absent := filepath.Join(t.TempDir(), "ca.pem"), filepath.Join(t.TempDir(), "absent")
	must(t, os.WriteFile(bundle, authority, 0o600))
	for name, value := range map[string]string{
		accountVariable: motoAccount, "AWS_ENDPOINT_URL": proxy.URL, "AWS_REGION": "ap-south-1",
		"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test",
		"AWS_CONFIG_FILE": absent, "AWS_SHARED_CREDENTIALS_FILE": absent, "AWS_CA_BUNDLE": bundle,
	} {
		t.Setenv(name, value)
	}
	return proxy
}

func runCommand(ctx context.Context, flags ...string) (string, error) {
	var out strings.Builder
	err := run(ctx, &out, func(context.Context, string) (string, error) { return os.Executable() }, flags)
	return out.String(), err
}

// survey lists the secrets, parameters and roles, and the keys that are not pending deletion.
func survey(t *testing.T, cfg aws.Config) []string {
	t.Helper()
	ctx, found := t.Context(), []string{}
	secrets, err := secretsmanager.NewFromConfig(cfg).ListSecrets(ctx,
		&secretsmanager.ListSecretsInput{IncludePlannedDeletion: new(true)})
	must(t, err)
	for _, secret := range secrets.SecretList {
		found = append(found, *secret.Name+aws.ToTime(secret.LastChangedDate).String())
	}
	parameters, err := ssm.NewFromConfig(cfg).DescribeParameters(ctx, &ssm.DescribeParametersInput{})
	must(t, err)
	for _, parameter := range parameters.Parameters {
		found = append(found, *parameter.Name+parameter.LastModifiedDate.String())
	}
	roles, err := iam.NewFromConfig(cfg).ListRoles(ctx, &iam.ListRolesInput{})
	must(t, err)
	for _, role := range roles.Roles {
		found = append(found, *role.Arn)
	}
	keys, err := kms.NewFromConfig(cfg).ListKeys(ctx, &kms.ListKeysInput{})
	must(t, err)
	for _, key := range keys.Keys {
		described, err := kms.NewFromConfig(cfg).DescribeKey(ctx, &kms.DescribeKeyInput{KeyId: key.KeyId})
		must(t, err)
		if described.KeyMetadata.KeyState != kmstypes.KeyStatePendingDeletion {
			found = append(found, *key.KeyArn)
		}
	}
	slices.Sort(found)
	return found
}

// addOtherRun creates resources with names like those of a concurrent run.
func addOtherRun(t *testing.T, a account) {
	t.Helper()
	const name = "billet-testacc-otherrun2345-1"
	storetest.Publish(t, secretsmanagerstore.New(secretsmanager.NewFromConfig(a.config),
		secretsmanagerstore.Config{SecretID: name}), storetest.Document("A"))
	storetest.Publish(t, parameterstore.New(ssm.NewFromConfig(a.config),
		parameterstore.Config{Prefix: "/" + name}), storetest.Document("A"))
	_, err := iam.NewFromConfig(a.config).CreateRole(t.Context(),
		&iam.CreateRoleInput{RoleName: new(name), AssumeRolePolicyDocument: new("{}")})
	must(t, err)
	_, err = a.createKey(t.Context(), name)
	must(t, err)
}

func TestRun_RefusesUnlessSTSConfirmsTheAccount(t *testing.T) {
	proxy := useMoto(t)
	for id, want := range map[string]error{"": errNoAccount, "210987654321": errWrongAccount} {
		t.Setenv(accountVariable, id)
		if _, err := runCommand(t.Context()); !errors.Is(err, want) {
			t.Errorf("account %q: %v", id, err)
		}
	}
	storetest.WantCalls(t, proxy, "GetCallerIdentity")
}

func TestAccRun_LeavesTheAccountAsItWas(t *testing.T) {
	proxy := useMoto(t)
	a, err := openAccount(t.Context())
	must(t, err)
	addOtherRun(t, a)
	before := survey(t, a.config)
	wantUnchanged := func(t *testing.T, output string) {
		t.Helper()
		proxy.Heal()
		harness.Wants(t, output, "Pending deletion for 7 days", "Nothing else remains")
		if after := survey(t, a.config); !slices.Equal(before, after) {
			t.Errorf("the account held %q, and now holds %q", before, after)
		}
	}
	t.Run("after all tests pass", func(t *testing.T) {
		proxy.Inject(moto.KMSForAll(moto.FullAccess))
		output, err := runCommand(t.Context())
		if err != nil || !strings.Contains(output, "--- PASS: TestAWS") || strings.Contains(output, "\n--- SKIP") {
			t.Errorf("%v:\n%s", err, output)
		}
		wantUnchanged(t, output)
	})
	t.Run("after a failure", func(t *testing.T) {
		proxy.Inject(moto.Deny("UpdateSecretVersionStage"))
		output, err := runCommand(t.Context(), "-test.run=TestAWS_StoreMeetsContract")
		if err == nil || !strings.Contains(output, "--- FAIL: TestAWS_StoreMeetsContract") {
			t.Errorf("%v:\n%s", err, output)
		}
		wantUnchanged(t, output)
	})
	t.Run("after each assumption fails, and names its code", func(t *testing.T) {
		proxy.Inject(moto.Fault{Act: moto.EchoInput("").Act, When: func(x *moto.Exchange) bool {
			return slices.Contains([]string{"CreateSecret", "GetSecretValue", "PutParameter"}, x.Operation) ||
				strings.Contains(string(x.Request), "WithDecryption")
		}})
		output, _ := runCommand(t.Context(), "-test.run=TestAWS_Assumption")
		for _, a := range assumptions {
			for kind, code := range a.code {
				harness.Wants(t, output, a.unconfirmed(kind))
				file, name, _ := strings.Cut(code, ": ")
				source, err := os.ReadFile(filepath.Join("..", "..", file))
				must(t, err)
				if !strings.Contains(string(source), " "+name) {
					t.Errorf("%s has no %s", file, name)
				}
			}
		}
		wantUnchanged(t, output)
	})
	t.Run("after a secret kept its old key", func(t *testing.T) {
		proxy.Inject(moto.KMSForAll(moto.NoEncrypt))
		output, err := runCommand(t.Context(), "-test.run=KMS/./"+harness.InSecretsManager)
		if err == nil || !strings.Contains(output, "the authority cannot be read without the old key") {
			t.Errorf("%v:\n%s", err, output)
		}
		wantUnchanged(t, output)
	})
	for _, operation := range []string{"CreateKey", "PutRolePolicy"} {
		t.Run("after an interrupt during "+operation, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			proxy.Inject(moto.Fault{Operation: operation, Act: func(x *moto.Exchange) moto.Response {
				defer cancel()
				return x.Forward()
			}})
			output, err := runCommand(ctx, "-test.run=TestAWS_MetadataOnly")
			if !errors.Is(err, context.Canceled) {
				t.Errorf("%v:\n%s", err, output)
			}
			wantUnchanged(t, output)
		})
	}
	t.Run("or names what remains", func(t *testing.T) {
		proxy.Inject(moto.Deny("DeleteParameter"))
		output, err := runCommand(t.Context(), "-test.run=TestAWS_Assumption/creates/ssm")
		if err == nil || !strings.Contains(err.Error(), "parameter /billet-testacc-") ||
			strings.Contains(output, "Nothing else remains") {
			t.Errorf("%v:\n%s", err, output)
		}
	})
}
