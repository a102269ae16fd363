package main

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	ssmtypes "github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// assumption is a behaviour of AWS that the stores rely on, and that no public recording settles.
type assumption struct {
	name, statement string
	// code maps each kind of store to the code under internal/ that depends on the statement.
	code  map[string]string
	check func(*testing.T, place)
}

const secrets, parameters = harness.InSecretsManager, harness.InParameterStore

var assumptions = []assumption{
	{"creates", "of two simultaneous creates, one wins", map[string]string{
		secrets:    "wireshare/secretsmanagerstore/first.go: publishFirst",
		parameters: "wireshare/parameterstore/publish.go: publishFirst"}, racesFrom(0, 1)},
	{"moves", "of two simultaneous moves of AWSCURRENT, one wins", map[string]string{
		secrets: "wireshare/secretsmanagerstore/move.go: move"}, racesFrom(1, 8)},
	{"stages", "a first or replayed put returns the stages that its version has", map[string]string{
		secrets: "wireshare/secretsmanagerstore/publish.go: replace"}, checkReturnedStages},
	{"missing", "the documented policy lets a role learn that the store does not exist", map[string]string{
		secrets:    "wireshare/secretsmanagerstore/read.go: ReadAuthority",
		parameters: "wireshare/parameterstore/store.go: ReadAuthority"}, checkMissingStoreIsReadable},
	{"selector", "a parameter's ARN covers GetParameter NAME:N", map[string]string{
		parameters: "wireshare/parameterstore/publish.go: checkIntervening"}, checkVersionIsReadable},
	{"lag", "a write is visible within 16 seconds", map[string]string{
		secrets: "wireshare/awscall/wait.go: Delays", parameters: "wireshare/awscall/wait.go: Delays"}, checkLag},
	{"modified", "tagging leaves a parameter's LastModifiedDate alone", map[string]string{
		parameters: "wireshare/parameterstore/store.go: version"}, checkTaggingKeepsVersion},
	{"tags", "PutParameter with tags needs ssm:AddTagsToResource", map[string]string{
		parameters: "wireshare/parameterstore/publish.go: withTagAdvice"}, checkTagsNeedPermission},
	{"description", "an empty description clears the description", map[string]string{
		secrets: "wireshare/secretsmanagerstore/settings.go: setDescription"}, checkDescriptionClears},
	{"tier", "this partition accepts the tier Intelligent-Tiering", map[string]string{
		parameters: "wireshare/parameterstore/publish.go: put"}, func(t *testing.T, p place) { p.publish(t) }},
	{"credentials", "an unknown access key gets a known error code", map[string]string{
		secrets:    "connect/awsclient/classify.go: errorCodes",
		parameters: "connect/awsclient/classify.go: errorCodes"}, checkBadCredentials},
	{"key", "an overwrite without KeyId moves a parameter to alias/aws/ssm", map[string]string{
		parameters: "wireshare/parameterstore/kms.go: keepKey"}, checkOverwriteLosesKey},
}

func (a assumption) unconfirmed(kind string) string {
	return fmt.Sprintf("Not confirmed: %s. This code depends on that: internal/%s", a.statement, a.code[kind])
}

func TestAWS_AssumptionHolds(t *testing.T) {
	onAWS(t)
	for _, a := range assumptions {
		for kind := range a.code {
			t.Run(a.name+"/"+kind, func(t *testing.T) {
				t.Parallel()
				defer func() {
					if t.Failed() {
						t.Log(a.unconfirmed(kind))
					}
				}()
				a.check(t, newPlace(t, kind))
			})
		}
	}
}

func (p place) publish(t *testing.T) wireshare.Version {
	t.Helper()
	return storetest.Publish(t, p.store(tested.config), storetest.Document("A"))
}

// racesFrom returns a check that races two publishers once in each round from first up to end. In
// round 0 they race to create the store, and in later rounds to overwrite it.
func racesFrom(first, end int) func(*testing.T, place) {
	return func(t *testing.T, p place) {
		var read wireshare.Version
		if first > 0 {
			read = p.publish(t)
		}
		stores := []wireshare.Store{p.store(tested.config), p.store(tested.config)}
		for round := first; round < end; round++ {
			winner := storetest.Race(t, stores, read, round)
			read = storetest.WantDocument(t, stores[0], storetest.RaceDocument(round, winner))
		}
	}
}

func checkReturnedStages(t *testing.T, p place) {
	client := secretsmanager.NewFromConfig(tested.config)
	_, err := client.CreateSecret(t.Context(), &secretsmanager.CreateSecretInput{Name: &p.name})
	must(t, err)
	tested.settle()
	for i, number := range []int{1, 1, 2, 2} {
		version := fmt.Sprintf("%032d", number)
		put, err := client.PutSecretValue(t.Context(), &secretsmanager.PutSecretValueInput{
			SecretId: &p.name, SecretString: &version, ClientRequestToken: &version, VersionStages: []string{"CUSTOM"},
		})
		must(t, err)
		has := p.describeSettled(t).VersionIdsToStages[version]
		if !slices.Equal(slices.Sorted(slices.Values(put.VersionStages)), slices.Sorted(slices.Values(has))) {
			t.Errorf("put %d returned the stages %v, and its version has %v", i+1, put.VersionStages, has)
		}
	}
}

func (p place) describeSettled(t *testing.T) *secretsmanager.DescribeSecretOutput {
	t.Helper()
	tested.settle()
	secret, err := secretsmanager.NewFromConfig(tested.config).DescribeSecret(t.Context(),
		&secretsmanager.DescribeSecretInput{SecretId: &p.name})
	must(t, err)
	return secret
}

// skipOnEmulator ends a check whose result only IAM decides.
func skipOnEmulator(t *testing.T) {
	t.Helper()
	if tested.emulated() {
		t.Skip("the emulator checks neither policies nor credentials")
	}
}

func checkMissingStoreIsReadable(t *testing.T, p place) {
	policies := []policy{p.publisherPolicy(t)}
	if p.isSecret() {
		policies = append(policies, guidePolicies(t, p)[adoptOnlyPolicy])
	}
	for _, granted := range policies {
		_, _, err := p.store(assumeRole(t, p, granted)).ReadAuthority(t.Context())
		if !errors.Is(err, wireshare.ErrNoAuthority) {
			t.Fatalf("the read ended with %v", err)
		}
	}
	skipOnEmulator(t)
}

func checkVersionIsReadable(t *testing.T, p place) {
	p.publish(t)
	_, err := ssm.NewFromConfig(assumeRole(t, p, p.publisherPolicy(t))).GetParameter(t.Context(),
		&ssm.GetParameterInput{Name: new(p.parameter() + ":1"), WithDecryption: new(true)})
	must(t, err)
	skipOnEmulator(t)
}

// checkLag publishes three times, and relies on a publish failing if no read shows its write in time.
// Three samples cannot prove a bound on the lag.
func checkLag(t *testing.T, p place) {
	read := p.publish(t)
	for _, name := range []string{"B", "C", "D"} {
		must(t, p.store(tested.config).SwapAuthority(t.Context(), storetest.Document(name), read))
		read = storetest.WantDocument(t, p.store(tested.config), storetest.Document(name))
	}
}

var sampleTags = []ssmtypes.Tag{{Key: new("team"), Value: new("billet")}}

func checkTaggingKeepsVersion(t *testing.T, p place) {
	before := p.publish(t)
	_, err := ssm.NewFromConfig(tested.config).AddTagsToResource(t.Context(), &ssm.AddTagsToResourceInput{
		ResourceType: ssmtypes.ResourceTypeForTaggingParameter, ResourceId: new(p.parameter()), Tags: sampleTags,
	})
	must(t, err)
	tested.settle()
	if after := storetest.WantDocument(t, p.store(tested.config), storetest.Document("A")); after != before {
		t.Errorf("the version changed from %s to %s", before, after)
	}
}

func checkTagsNeedPermission(t *testing.T, p place) {
	_, store := p.publisherPolicy(t).storeGrant(t)
	role := assumeRole(t, p, policy{}.with(store, "ssm:GetParameter", "ssm:PutParameter"))
	_, err := ssm.NewFromConfig(role).PutParameter(t.Context(), &ssm.PutParameterInput{
		Name: new(p.parameter()), Value: new("A"), Type: ssmtypes.ParameterTypeSecureString, Tags: sampleTags,
	})
	if err == nil {
		skipOnEmulator(t)
	}
	if !awscall.IsDenied(err) {
		t.Errorf("want a denial, got %v", err)
	}
}

func checkDescriptionClears(t *testing.T, p place) {
	p.publish(t)
	for _, description := range []string{"first", ""} {
		_, err := secretsmanager.NewFromConfig(tested.config).UpdateSecret(t.Context(),
			&secretsmanager.UpdateSecretInput{SecretId: &p.name, Description: &description})
		must(t, err)
		switch got := aws.ToString(p.describeSettled(t).Description); {
		case got == description:
		case description == "" && tested.emulated():
			t.Skip("the emulator ignores an empty description")
		default:
			t.Errorf("the description is %q, want %q", got, description)
		}
	}
}

func checkBadCredentials(t *testing.T, p place) {
	stranger := tested.config.Copy()
	stranger.Credentials = credentials.NewStaticCredentialsProvider("AKIAIOSFODNN7EXAMPLE", "unknown", "")
	_, _, err := p.store(stranger).ReadAuthority(t.Context())
	if errors.Is(err, wireshare.ErrNoAuthority) {
		skipOnEmulator(t)
	}
	if cause := failure.CauseOf(err); cause != failure.Unauthenticated {
		t.Errorf("the cause is %q: %v", cause, err)
	}
}

func checkOverwriteLosesKey(t *testing.T, p place) {
	_, key := testKeys() // use the second key, because a different test disables the first
	storetest.Publish(t, p.storeUnder(tested.config, key), storetest.Document("A"))
	_, err := ssm.NewFromConfig(tested.config).PutParameter(t.Context(), &ssm.PutParameterInput{
		Name: new(p.parameter()), Value: new("B"), Type: ssmtypes.ParameterTypeSecureString, Overwrite: new(true),
	})
	must(t, err)
	if err := p.usesKey(t, "alias/aws/ssm")(nil); err != nil {
		t.Errorf("%v. If AWS keeps the key, nothing is at risk, and the lookup of the key can be deleted", err)
	}
}
