//go:build linux

package authority_test

import (
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// keyedStore is an AWS store that depends on moto's KMS keys, and a controller that uses the store.
type keyedStore struct {
	*harness.Cloud
	t          *testing.T
	place      harness.Place
	kms        *moto.KMS
	controller string
}

func newKeyedStore(t *testing.T, c *harness.Cloud, p harness.Place) keyedStore {
	t.Helper()
	k := keyedStore{Cloud: c, t: t, place: p, kms: &moto.KMS{}}
	k.controller = newAuthorities(t).install(t, c.Host(), "OLD")
	c.Proxy.Inject(k.kms.Fault(c.Name))
	return k
}

func (k keyedStore) run(script string) string {
	k.t.Helper()
	return runPasted(k.t, k.Proxy.URL, script)
}

func (k keyedStore) newKey() string {
	k.t.Helper()
	return strings.TrimSpace(k.run("aws kms create-key --query KeyMetadata.Arn --output text"))
}

func keyID(arn string) string { return path.Base(arn) }

// host runs a host command on the controller.
func (k keyedStore) host(arguments ...string) string {
	k.t.Helper()
	place := map[string]string{harness.InSecretsManager: k.Name, harness.InParameterStore: k.Prefix}[k.place.Kind]
	return k.run("terraform-provider-billet " + paste.Command(append(arguments, "--deployment", wirecerttest.Deployment,
		"--state-dir", k.controller, "--store", k.place.Kind+"="+place, "--region", harness.TestRegion)...))
}

func (k keyedStore) config(key string) string {
	return storeWith(k.Cloud, k.place, "{}", fmt.Sprintf("kms_key_id = %q", key))
}

// wantReadableUnder checks the KMS key, and that the store returns the controller's authority.
func (k keyedStore) wantReadableUnder(key string) {
	k.t.Helper()
	if got := k.kms.EncryptedWith(); got != key {
		k.t.Fatalf("the authority is encrypted with %q, want %q", got, key)
	}
	harness.Wants(k.t, k.host("status"), "Outcome: agree")
}

func TestAccKMS_PrintedCommandsBringBackAKeyThatIsPendingDeletion(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		k := newKeyedStore(t, c, p)
		key := k.newKey()
		k.host("publish", "--kms-key-id", key)
		s := harness.NewSession(t, k.config(key))
		s.Apply(0)
		k.run("aws kms schedule-key-deletion --key-id " + keyID(key))

		refusal := s.Plan(harness.Refused)
		harness.Wants(t, refusal, "Error: KMS key is pending deletion", "publish to a new store")
		for _, message := range []string{refusal, k.host("status"), k.host("adopt"), k.host("publish")} {
			if first := firstPasted(message); !strings.HasPrefix(first, "aws kms cancel-key-deletion --key-id "+keyID(key)) {
				t.Errorf("the first command is %q in:\n%s", first, message)
			}
			harness.WantsNot(t, message, "kms:Decrypt")
			harness.WantsNot(t, message, "change the configuration")
		}

		// If the key were gone, a controller would publish to a new store.
		moved := k
		moved.Cloud = harness.NewCloud(t)
		moved.host("publish")
		s.Configure(strings.Replace(storeOnlyIn(c, p, ""), c.Name, moved.Name, 1))
		failover := s.Plan(harness.Changes)
		harness.Wants(t, failover, "Published authority was not refreshed", "Store will change")
		harness.WantsNot(t, failover, "fails")

		k.run(firstPasted(refusal))
		k.wantReadableUnder(key)
	})
}

func TestAccKMS_ParameterUnderADifferentKeyStaysInThePlan(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	k := newKeyedStore(t, c, c.Parameter())
	key := k.newKey()
	k.host("publish", "--kms-key-id", key)
	s := harness.NewSession(t, k.config(key))
	wantQuietPlan := func() {
		t.Helper()
		c.Proxy.Forget()
		harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
		c.Asked("GetParameter")
	}
	s.Apply(0)
	wantQuietPlan()

	c.Rotate(k.controller)
	denied := moto.Deny("DescribeParameters")
	denied.Times = 1
	c.Proxy.Inject(denied)
	k.host("publish")
	k.wantReadableUnder("")
	s.Apply(0, "-refresh-only")
	harness.Wants(t, s.Plan(harness.Changes), `"alias/aws/ssm" -> "`+key)
	s.ApplySaved(0)
	k.wantReadableUnder(key)
	wantQuietPlan()

	// A lookup that settles nothing warns until an apply has seen the version.
	c.Retire(k.controller)
	k.host("publish", "--kms-key-id", key)
	c.Proxy.Inject(moto.Deny("DescribeParameters"))
	harness.Wants(t, s.Apply(0), "KMS key of the parameter was not verified", "0 added, 1 changed")
	wantQuietPlan()
}

func TestAccKMS_ParametersAliasIsInconclusive(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	k := keyedStore{Cloud: c, t: t, place: c.Parameter()}
	k.controller = newAuthorities(t).install(t, c.Host(), "OLD")
	k.host("publish", "--kms-key-id", "alias/a")
	s := harness.NewSession(t, k.config("alias/a"))
	s.Apply(0)
	for _, other := range []string{"alias/b", keyARN} {
		k.run(firstPasted(k.host("publish", "--kms-key-id", other)))
		harness.Wants(t, s.Plan(harness.Empty), "was not verified", other, "cannot be compared")
	}
}

func TestAccKMS_PublishOfAHeldAuthorityPrintsTheKeyChange(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		k := newKeyedStore(t, c, p)
		k.host("publish")
		key := k.newKey()
		change := firstPasted(k.host("publish", "--kms-key-id", key))
		k.kms.Grant(moto.NoAccess) // the flag was a mistake
		k.run(change)
		k.wantReadableUnder("")
		k.kms.Grant(moto.FullAccess)
		harness.WantsNot(t, k.run(change), "LS0tLS1")
		k.wantReadableUnder(key)
		harness.WantsNot(t, k.host("publish", "--kms-key-id", keyID(key)), "Warning")
	})
}

func TestAccKMS_IDAndARNAreTheSameKey(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		k := keyedStore{Cloud: c, t: t, place: p}
		id := keyID(keyARN)
		s := harness.NewSession(t, k.config(keyARN))
		s.Apply(0)
		c.Proxy.Inject(moto.Deny(callsOf(p).key))
		s.Configure(k.config(id))
		harness.WantsNot(t, s.Apply(0), "Warning")
		s.Plan(harness.Empty)
		harness.WantsNot(t, harness.NewSession(t, k.config(id)).Apply(0), "KMS")
	})
}

// Terraform drops key_id, which is hashicorp/aws's name for kms_key_id.
func TestAccKMS_WarningOfAWriteNamesWhatIsInEffect(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		config := func(setting string) string {
			place := map[string]harness.Place{
				harness.InSecretsManager: c.Secret(setting), harness.InParameterStore: c.Parameter(setting)}[p.Kind]
			return c.Provider("") + c.Authority(place, dir, "publish_rotations = true")
		}
		const scope = "in region " + harness.TestRegion + " of account 123456789012"
		s := harness.NewSession(t, config(`key_id = "alias/own"`))
		plan := s.Plan(harness.Changes)
		harness.Wants(t, plan, scope, "The KMS key is alias/aws/", "kms_key_id is not set")
		if strings.Contains(plan, "permissions.md#parameter-store") != (p.Kind == harness.InParameterStore) {
			t.Errorf("only a parameter's default key has the risk:\n%s", plan)
		}
		s.Configure(config(`kms_key_id = "alias/own"`))
		minted := s.Apply(0)
		harness.Wants(t, minted, scope, "The KMS key is alias/own.")
		harness.WantsNot(t, minted, "kms_key_id is not set")

		c.Rotate(dir)
		s.Configure(config(""))
		harness.Wants(t, s.Plan(harness.Changes), "Authority will be replaced", scope, "The KMS key is alias/own, and")
	})
}

func TestAccKMS_OnlyAPlanThatWritesUnderAKeyOfADifferentRegionWarns(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		const warning = "Warning: KMS key is in a different region"
		k := keyedStore{Cloud: c, t: t, place: p}
		foreign := k.config(strings.Replace(keyARN, harness.TestRegion, "us-east-2", 1))
		s := harness.NewSession(t, foreign)
		harness.Wants(t, s.Plan(harness.Changes), warning, "key in region us-east-2", "Use a key in "+harness.TestRegion)
		s.Configure(k.config(keyARN))
		harness.WantsNot(t, s.Apply(0), warning)

		s.Configure(foreign) // changes only the key
		harness.Wants(t, s.Plan(harness.Changes), warning)
		s.ApplySaved(0) // moto accepts the key
		harness.WantsNot(t, s.Plan(harness.Empty), warning)

		replaced := strings.NewReplacer(c.Name, c.Name+"-new", wirecerttest.Deployment, strings.Repeat("f", 32))
		s.Configure(replaced.Replace(foreign))
		harness.Wants(t, s.Plan(harness.Changes), "Replacement changes deployment", warning)
	})
}

func TestAccSettings_PlanRefusesTagsThatParameterStoreRejects(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	const rejected, defaults = "The store would reject these tags", `{ team = "R&D" }`
	s := harness.NewSession(t, storeWith(c, c.Parameter(), defaults, `tags = { own = "1" }`))
	harness.Wants(t, s.Plan(harness.Refused), rejected, `"team"`)
	for _, settings := range []string{"", `tags = { team = "Forschung für alle: a+b@c" }`} { // the default is not sent
		s.Configure(storeWith(c, c.Parameter(), defaults, settings))
		s.Apply(0)
	}
	s.Configure(storeWith(c, c.Parameter(), "{}", `tags = { "cost (EUR)" = "1" }`))
	harness.Wants(t, s.Plan(harness.Refused), rejected, `"cost (EUR)"`)
	harness.NewSession(t, storeWith(c, c.Secret(), defaults, "")).Plan(harness.Changes)
}

// Each step of the guide fails once, and is then repeated as the error or the guide advises.
func TestAccCompatKMS_GuideKeepsTheAuthorityReadable(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		t.Parallel() // hashicorp/aws waits for each key to settle
		k := newKeyedStore(t, c, p)
		oldBlock := storesGuide(t, "aws_kms_key")
		newBlock := strings.Replace(oldBlock, `"old"`, `"new"`, 1)
		config := func(inUse string, blocks ...string) string {
			text := storeWith(c, p, "{}", "kms_key_id = aws_kms_key."+inUse+".arn")
			return text + "\n" + strings.Join(blocks, "")
		}
		s := harness.NewSession(t, "", awsProviderEnvironment(c)...)
		apply := func(exitCode int, inUse string, blocks ...string) string {
			t.Helper()
			s.Configure(config(inUse, blocks...))
			return s.Apply(exitCode)
		}
		s.Configure(config("old", oldBlock))
		s.Run(0, "init")
		s.Apply(0)
		k.controller = t.TempDir()
		k.host("adopt")
		oldKey := fmt.Sprint(s.Attributes("aws_kms_key.old")["arn"])
		harness.Wants(t, s.Plan(harness.Refused, "-replace=aws_kms_key.old"), "prevent_destroy")

		t.Log("1. Keep the old key")
		noKey := moto.Deny("CreateKey")
		noKey.Times = 1
		c.Proxy.Inject(noKey)
		apply(1, "old", oldBlock, newBlock)
		k.wantReadableUnder(oldKey)
		s.Apply(0)
		newKey := fmt.Sprint(s.Attributes("aws_kms_key.new")["arn"])

		t.Log("2. Change")
		k.kms.Grant(moto.NoAccess)
		failed := apply(1, "new", oldBlock, newBlock)
		harness.Wants(t, failed, keyNotChanged, "put the key back in the configuration", "#change-the-kms-key")
		s.Configure(config("new", newBlock)) // the first command shows if the old key was not kept
		harness.Wants(t, s.Run(0, strings.Fields(firstPasted(failed))[1:]...), "aws_kms_key.old will be destroyed")
		k.wantReadableUnder(oldKey)

		t.Log("3. Check with the old key disabled")
		disable := strings.Replace(storesGuide(t, "disable-key"), "OLD_KEY_ID", keyID(oldKey), 1)
		k.kms.Grant(moto.NoEncrypt)
		if p.Kind == harness.InSecretsManager {
			apply(0, "new", oldBlock, newBlock)
		} else {
			apply(1, "new", oldBlock, newBlock)
		}
		k.run(disable)
		harness.Wants(t, k.host("status"), "is disabled")
		k.run(firstPasted(s.Plan(harness.Refused)))
		k.wantReadableUnder(oldKey)
		k.kms.Grant(moto.FullAccess)
		apply(0, "old", oldBlock, newBlock)
		apply(0, "new", oldBlock, newBlock)
		k.run(disable)
		s.Plan(harness.Changes)
		k.wantReadableUnder(newKey)

		t.Log("4. Delete the old key")
		noDeletion := moto.Deny("ScheduleKeyDeletion")
		noDeletion.Times = 1
		c.Proxy.Inject(noDeletion)
		apply(1, "new", newBlock)
		harness.Wants(t, s.Apply(0), "1 destroyed")
		k.wantReadableUnder(newKey)
		s.Plan(harness.Empty)
	})
}
