package awssettings

import "testing"

func TestCompareKeys_HandlesIDsAliasesAndARNs(t *testing.T) {
	const here, there = "arn:aws:kms:eu-west-1:123456789012:", "arn:aws:kms:eu-west-1:210987654321:"
	for _, test := range []struct {
		a, b string
		want KeyComparison
	}{
		{"", "alias/aws/secretsmanager", SameKey},
		{"", here + "alias/aws/secretsmanager", SameKey},
		{"alias/a", here + "alias/a", SameKey},
		{"mrk-1", here + "key/mrk-1", SameKey},
		{here + "key/1", here + "key/1", SameKey},
		{"", "alias/a", DifferentKey},
		{"", here + "key/1", DifferentKey},
		{"alias/a", "alias/b", DifferentKey},
		{"1", here + "key/2", DifferentKey},
		{here + "alias/a", there + "alias/a", DifferentKey},
		{"alias/a", here + "key/1", IncomparableKey},
		{here + "alias/key/1", "1", IncomparableKey},
	} {
		const defaultKey = "alias/aws/secretsmanager"
		if got := CompareKeys(test.a, test.b, defaultKey); got != test.want || CompareKeys(test.b, test.a, defaultKey) != got {
			t.Errorf("%q and %q: got %d, want %d in both orders", test.a, test.b, got, test.want)
		}
	}
}

func TestIsRespelled_OnlyForTheIDAndARNOfOneKey(t *testing.T) {
	const arn = "arn:aws:kms:eu-west-1:123456789012:"
	for names, want := range map[[2]string]bool{
		{"1", arn + "key/1"}: true, {"1", arn + "key/2"}: false, {"", "alias/aws/ssm"}: false,
		{"alias/a", arn + "alias/a"}: false, {arn + "key/mrk-1", "arn:aws:kms:us-east-2:123456789012:key/mrk-1"}: false,
	} {
		if IsRespelled(names[0], names[1]) != want || IsRespelled(names[1], names[0]) != want {
			t.Errorf("%q: want %t in both orders", names, want)
		}
	}
}
