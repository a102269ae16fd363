package guides_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
)

const controllerAccessKey = "AKIDCONTROLLER"

// controllerRole denies the controller every action that the access module does not name.
func controllerRole(t *testing.T) moto.Fault {
	t.Helper()
	allowed := regexp.MustCompile(`"(?:secretsmanager|ssm):(\w+)"`).
		FindAllStringSubmatch(manual.Read(t, "modules/controller-access/main.tf").Text, -1)
	return moto.Fault{
		When: func(x *moto.Exchange) bool {
			return strings.Contains(x.Header.Get("Authorization"), controllerAccessKey) &&
				!slices.ContainsFunc(allowed, func(action []string) bool { return action[1] == x.Operation })
		},
		Act: func(x *moto.Exchange) moto.Response { return moto.Deny(x.Operation).Act(x) },
	}
}

// lostStore is a deployment whose AWS store a test deletes. It has one controller with the role from
// access.tf, and an operator with Terraform's credentials.
type lostStore struct {
	*harness.Session

	cloud    *harness.Cloud
	place    harness.Place
	kms      *moto.KMS
	stateDir string
	// key is the ARN of the configured KMS key, or "".
	key string
}

// storeSetup describes the store argument, and the tags that the store has after an apply.
type storeSetup struct {
	kind, arguments string
	ownKey          bool
	// adopted means that the controller filled the store before the first apply.
	adopted bool
	// byARN means that the configuration names the secret by its ARN.
	byARN bool
	// importedByARN means that only the state names the secret by its ARN.
	importedByARN bool
	tags          map[string]string
}

func newLostStore(t *testing.T, settings storeSetup) lostStore {
	t.Helper()
	programs.Require(t, "aws")
	c := harness.NewCloud(t)
	l := lostStore{Session: harness.NewSession(t, ""), cloud: c, kms: &moto.KMS{}, stateDir: t.TempDir()}
	arguments := settings.arguments
	if settings.ownKey {
		l.key = strings.TrimSpace(l.asOperator("aws kms create-key --query KeyMetadata.Arn --output text"))
		arguments = fmt.Sprintf("kms_key_id = %q, %s", l.key, arguments)
	}
	l.place = c.Secret(arguments)
	if settings.kind == harness.InParameterStore {
		l.place = c.Parameter(arguments)
	}
	l.configure(l.place.Object)
	if settings.byARN {
		c.Empty()
		l.configureARN()
	}
	if settings.adopted {
		c.Mint(l.stateDir, wirecerttest.Options{})
		c.Proxy.Inject(l.kms.Fault(c.Name))
		l.asController(0, "authority publish --kms-key-id "+paste.Quote(l.key))
		c.Proxy.Heal()
	}
	if settings.importedByARN {
		l.Run(0, "import", harness.Authority,
			"deployment="+wirecerttest.Deployment+",secrets_manager="+*c.Described().ARN)
	}
	c.Proxy.Inject(controllerRole(t), l.kms.Fault(c.Name))
	l.Apply(0)
	l.asController(0, "authority adopt")
	l.wantSettings(settings)

	l.asOperator(map[string]string{
		harness.InSecretsManager: "aws secretsmanager delete-secret --force-delete-without-recovery --secret-id " + c.Name,
		harness.InParameterStore: "aws ssm delete-parameter --name " + c.Prefix + parameterstore.Leaf,
	}[settings.kind])
	l.kms.ForgetKey()
	return l
}

func (l lostStore) configure(store string) {
	l.T.Helper()
	l.Configure(l.cloud.Provider(`default_tags = { service = "billet" }`) + fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  store      = %s
}`, wirecerttest.Deployment, store))
}

func (l lostStore) configureARN() {
	l.T.Helper()
	l.configure(strings.Replace(l.place.Object, l.cloud.Name, *l.cloud.Described().ARN, 1))
}

func (l lostStore) asOperator(script string) string {
	l.T.Helper()
	// Older AWS CLIs ignore AWS_ENDPOINT_URL.
	return runBash(l.T, l.T.TempDir(), 0, `aws() { command aws --endpoint-url "$AWS_ENDPOINT_URL" "$@"; }`+"\n"+script,
		append(motoEnvironment(l.cloud), "AWS_DEFAULT_REGION="+harness.TestRegion)...)
}

func (l lostStore) asController(status int, script string) string {
	l.T.Helper()
	store := map[string]string{harness.InSecretsManager: l.cloud.Name, harness.InParameterStore: l.cloud.Prefix}
	script = fmt.Sprintf(`terraform-provider-billet() { %s "$@"; }
authority() { terraform-provider-billet "$@" --deployment %s --state-dir /var/lib/billet/server --store %s=%s --region %s; }
%s`, paste.Quote(harness.Binary(l.T)), wirecerttest.Deployment, l.place.Kind, store[l.place.Kind], harness.TestRegion, script)
	return runBash(l.T, l.T.TempDir(), status, strings.ReplaceAll(script, "/var/lib/billet/server", paste.Quote(l.stateDir)),
		append(motoEnvironment(l.cloud), "AWS_ACCESS_KEY_ID="+controllerAccessKey,
			wirecert.HostRootVariable+"="+l.T.TempDir())...)
}

// createSecret returns the guide's first step, for the given KMS key or without a key.
func (l lostStore) createSecret(key string) string {
	l.T.Helper()
	step := manual.Guide(l.T, "ca-repair").Section("A lost store").CodeWith("create-secret")
	if key == "" {
		step = strings.Replace(step, " --kms-key-id KEY", "", 1)
	}
	return strings.NewReplacer("NAME", l.cloud.Name, "REGION", harness.TestRegion, "KEY", key).Replace(step)
}

// restore returns the command of the repair to which the guide's second step links.
func (l lostStore) restore(key string) string {
	l.T.Helper()
	guide := manual.Guide(l.T, "ca-repair")
	repair := guide.At(guide.Section("A lost store").Find(`\*\*2\. \[.*?\]\(#(.*?)\)`))
	command := restoreCommand(repair, l.cloud.Local(l.stateDir), "none")
	if key != "" {
		command += " " + strings.Replace(repair.Find("add `(--kms-key-id KEY)`"), "KEY", key, 1)
	}
	return command
}

func (l lostStore) wantKey(key string) {
	l.T.Helper()
	if got := l.kms.EncryptedWith(); got != key {
		l.T.Errorf("the authority is encrypted with %q, want %q", got, key)
	}
}

func (l lostStore) wantSettings(settings storeSetup) {
	l.T.Helper()
	l.wantKey(l.key)
	if got := l.cloud.Tags(l.place); !maps.Equal(got, settings.tags) {
		l.T.Errorf("the store has the tags %v, want %v", got, settings.tags)
	}
	if strings.Contains(settings.arguments, "description") {
		if got := l.cloud.Described().Description; got == nil || *got != "billet's CA" {
			l.T.Error("the secret lacks its description")
		}
	}
	l.Plan(harness.Empty)
	l.asController(0, "authority status")
}

func secretWithEverySetting() storeSetup {
	return storeSetup{
		kind: harness.InSecretsManager, ownKey: true, arguments: `description = "billet's CA", tags = { team = "ci" }`,
		tags: map[string]string{"service": "billet", "team": "ci"},
	}
}

func parameterWithEverySetting() storeSetup {
	settings := secretWithEverySetting()
	settings.kind, settings.arguments = harness.InParameterStore, `tags = { team = "ci" }`
	return settings
}

func TestAccRepairGuide_LostStoreGetsItsSettingsBack(t *testing.T) {
	t.Parallel()
	defaultTags := map[string]string{"service": "billet"}
	for name, test := range map[string]struct {
		storeSetup
		forgetsKey bool
	}{
		"secret":                    {storeSetup: secretWithEverySetting()},
		"secret, key forgotten":     {storeSetup: secretWithEverySetting(), forgetsKey: true},
		"parameter":                 {storeSetup: parameterWithEverySetting()},
		"parameter, key forgotten":  {storeSetup: parameterWithEverySetting(), forgetsKey: true},
		"minted, only default tags": {storeSetup: storeSetup{kind: harness.InSecretsManager, tags: defaultTags}},
		"adopted, with a description": {storeSetup: storeSetup{
			kind: harness.InSecretsManager, adopted: true, arguments: `description = "billet's CA"`, tags: defaultTags}},
		"by ARN":                {storeSetup: storeSetup{kind: harness.InSecretsManager, byARN: true, tags: defaultTags}},
		"imported by ARN":       {storeSetup: storeSetup{kind: harness.InSecretsManager, adopted: true, importedByARN: true}},
		"adopted, never tagged": {storeSetup: storeSetup{kind: harness.InSecretsManager, adopted: true, ownKey: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLostStore(t, test.storeSetup)
			key := l.key
			if test.forgetsKey {
				key = ""
			}
			harness.Wants(t, l.asController(2, "authority status"), "absent")
			if test.kind == harness.InSecretsManager {
				l.asOperator(l.createSecret(key))
			}
			l.asController(0, l.restore(key))
			l.wantKey(key)
			if test.byARN || test.importedByARN {
				harness.Wants(t, l.Plan(harness.Refused), "Check the ARN", "#a-lost-store")
				l.configureARN()
			}
			l.Apply(0)
			l.wantSettings(test.storeSetup)
		})
	}
}

func TestAccLostStore_PrintedCommandsCarryTheKey(t *testing.T) {
	t.Parallel()
	for _, settings := range []storeSetup{secretWithEverySetting(), parameterWithEverySetting()} {
		t.Run(settings.kind, func(t *testing.T) {
			t.Parallel()
			l := newLostStore(t, settings)
			publish := harness.Pasted(t, l.Plan(harness.Refused), "terraform-provider-billet publish")
			if settings.kind == harness.InSecretsManager {
				denial := l.asController(1, publish)
				harness.Wants(t, denial, "CreateSecret", "Check the store's name, region and account", "AWS may be lagging")
				l.asOperator(harness.Pasted(t, denial, "create-secret"))
			}
			l.asController(0, publish)
			l.wantKey(l.key)
			l.Apply(0)
			l.wantSettings(settings)
		})
	}
}
