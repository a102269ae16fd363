package authority

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func TestDescribeEncryption_NamesTheRiskOnlyOfAParametersDefaultKey(t *testing.T) {
	const defaultARN = "arn:aws:kms:eu-west-1:123456789012:alias/aws/ssm"
	for name, test := range map[string]struct {
		store store
		key   string
		risky bool
	}{
		"unset":                {store{kind: ssmParameter}, "alias/aws/ssm", true},
		"set by its ARN":       {store{kind: ssmParameter, kmsKeyID: defaultARN}, defaultARN, true},
		"lookup denied":        {store{kind: ssmParameter}, "", true},
		"own key":              {store{kind: ssmParameter, kmsKeyID: "alias/own"}, "alias/own", false},
		"own key that stays":   {store{kind: ssmParameter}, "alias/own", false},
		"unknown key":          {store{kind: ssmParameter, keyUnknown: true}, "alias/aws/ssm", false},
		"secret":               {store{kind: secretsManager}, "alias/aws/secretsmanager", false},
		"secret, lookup fails": {store{kind: secretsManager}, "", false},
	} {
		if text := describeEncryption(test.store, test.key); strings.HasSuffix(text, defaultKeyReaders.String()) != test.risky {
			t.Errorf("%s: %s", name, text)
		}
	}
	change := keyChanges(target{store: store{kind: ssmParameter, keyUnknown: true}}, "alias/old")
	if strings.Contains(change.Detail(), defaultKeyReaders.String()) {
		t.Errorf("an unknown key counts as the default key: %s", change.Detail())
	}
}

func TestKeyInOtherRegion_WarnsOnlyIfBothRegionsAreKnownAndDiffer(t *testing.T) {
	for _, test := range []struct {
		key, region string
		warnings    int
	}{
		{exampleKeyARN, "us-east-2", 1}, {"arn:aws-us-gov:kms:us-gov-west-1:123456789012:alias/own", "us-gov-east-1", 1},
		{exampleKeyARN, "eu-west-1", 0}, {exampleKeyARN, "", 0}, {"alias/own", "us-east-2", 0}, {"", "us-east-2", 0},
	} {
		if got := keyInOtherRegion(storeID{region: test.region}, test.key); len(got) != test.warnings {
			t.Errorf("%q in region %q: %v", test.key, test.region, got)
		}
	}
}

func TestGolden_WarningsAboutTheKMSKeyAreUnchanged(t *testing.T) {
	_, storeOnly, _ := exampleStates()
	at := storeID{kind: ssmParameter, name: "/billet", region: "us-east-2", account: "123456789012"}
	mint := []choice{{decision: wireshare.Decision{Action: wireshare.ActionMint,
		Warnings: []wireshare.Warning{{Kind: wireshare.WarnMint}}}}}
	to := destination{storeID: at, encryption: describeEncryption(store{kind: ssmParameter}, "alias/aws/ssm")}
	golden.Check(t, "authority_kms_key", slices.Concat(
		choiceWarnings(storeOnly, to, mint, nil),
		diag.Diagnostics{keyChanges(target{store: store{kind: ssmParameter, kmsKeyID: "alias/aws/ssm"}, storeID: at}, "alias/old")},
		keyInOtherRegion(at, exampleKeyARN),
	))
}
