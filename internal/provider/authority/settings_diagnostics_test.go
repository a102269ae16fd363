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
		store storeArgument
		key   string
		risky bool
	}{
		"unset":                {storeArgument{kind: kindSSMParameter}, "alias/aws/ssm", true},
		"set by its ARN":       {storeArgument{kind: kindSSMParameter, kmsKeyID: defaultARN}, defaultARN, true},
		"lookup denied":        {storeArgument{kind: kindSSMParameter}, "", true},
		"own key":              {storeArgument{kind: kindSSMParameter, kmsKeyID: "alias/own"}, "alias/own", false},
		"own key that stays":   {storeArgument{kind: kindSSMParameter}, "alias/own", false},
		"unknown key":          {storeArgument{kind: kindSSMParameter, kmsKeyUnknown: true}, "alias/aws/ssm", false},
		"secret":               {storeArgument{kind: kindSecretsManager}, "alias/aws/secretsmanager", false},
		"secret, lookup fails": {storeArgument{kind: kindSecretsManager}, "", false},
	} {
		if text := describeEncryption(test.store, test.key); strings.HasSuffix(text, defaultKMSKeyRiskGuideSection.String()) != test.risky {
			t.Errorf("%s: %s", name, text)
		}
	}
	change := kmsKeyChangeWarning(resolvedConfig{store: storeArgument{kind: kindSSMParameter, kmsKeyUnknown: true}}, "alias/old")
	if strings.Contains(change.Detail(), defaultKMSKeyRiskGuideSection.String()) {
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
		if got := kmsKeyRegionWarning(storeID{region: test.region}, test.key); len(got) != test.warnings {
			t.Errorf("%q in region %q: %v", test.key, test.region, got)
		}
	}
}

func TestGolden_WarningsAboutTheKMSKeyAreUnchanged(t *testing.T) {
	_, storeOnly, _ := exampleStates()
	id := storeID{kind: kindSSMParameter, name: "/billet", region: "us-east-2", account: "123456789012"}
	mint := []possibleDecision{{decision: wireshare.Decision{Action: wireshare.ActionMint,
		Warnings: []wireshare.Warning{{Kind: wireshare.WarnMint}}}}}
	destination := publishDestination{storeID: id, kmsKeySentence: describeEncryption(storeArgument{kind: kindSSMParameter}, "alias/aws/ssm")}
	golden.Check(t, "authority_kms_key", slices.Concat(
		decisionWarnings(storeOnly, destination, mint, nil),
		diag.Diagnostics{kmsKeyChangeWarning(resolvedConfig{store: storeArgument{kind: kindSSMParameter, kmsKeyID: "alias/aws/ssm"}, storeID: id}, "alias/old")},
		kmsKeyRegionWarning(id, exampleKeyARN),
	))
}
