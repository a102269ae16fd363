package hostcmd_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestPublish_KeepsTheParametersKMSKey(t *testing.T) {
	const own, warning = `"KeyId":"alias/own"`, "Without --kms-key-id"
	emptyPage := moto.Fault{Operation: "DescribeParameters", Times: 1, Act: func(x *moto.Exchange) moto.Response {
		return x.Forward().Edit(func(page map[string]any) { page["Parameters"], page["NextToken"] = nil, "0" })
	}}
	listedOnce := func(parameters ...map[string]any) []moto.Fault {
		return []moto.Fault{{Operation: "DescribeParameters", Times: 1, Act: func(x *moto.Exchange) moto.Response {
			return x.Forward().Edit(func(page map[string]any) {
				for _, parameter := range parameters {
					parameter["Name"] = page["Parameters"].([]any)[0].(map[string]any)["Name"]
				}
				page["Parameters"] = parameters
			})
		}}}
	}
	for name, test := range map[string]struct {
		before, flag string
		faults       []moto.Fault
		// key is the request's KeyId field, if the request has that field.
		key, warning string
	}{
		"its own key":         {before: "alias/own", key: own},
		"after an empty page": {before: "alias/own", key: own, faults: []moto.Fault{emptyPage}},
		"not listed yet":      {before: "alias/own", key: own, faults: listedOnce()},
		"deleted namesake": {before: "alias/own", key: own,
			faults: listedOnce(map[string]any{"Version": 2, "KeyId": "alias/old"})},
		"the default key": {},
		"the flag wins":   {before: "alias/own", flag: "alias/new", key: `"KeyId":"alias/new"`},
		"lookup denied":   {before: "alias/own", warning: warning, faults: []moto.Fault{moto.Deny("DescribeParameters")}},
	} {
		t.Run(name, func(t *testing.T) {
			c, dir := harness.NewCloud(t), t.TempDir()
			h := awsHosts(t, c, harness.InParameterStore)
			c.Mint(dir, wirecerttest.Options{})
			harness.WantsNot(t, h.run(changed, "publish", dir, "--kms-key-id", test.before), warning)
			c.Rotate(dir)
			var requests harness.RequestLog
			c.Proxy.Inject(append(test.faults, harness.RecordBodies(&requests, "PutParameter"))...)
			output := h.run(changed, "publish", dir, "--kms-key-id", test.flag)
			request := strings.Join(requests.All(), "")
			if !strings.Contains(request, test.key) || test.key == "" && strings.Contains(request, "KeyId") {
				t.Errorf("PutParameter did not have the key %q", test.key)
			}
			if strings.Contains(output, warning) != (test.warning != "") {
				t.Errorf("want the warning %q in %s", test.warning, output)
			}
		})
	}
}

func TestPublish_ChecksTheSecretsKMSKey(t *testing.T) {
	const warning = "may not be the store's key"
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	h := awsHosts(t, c, harness.InSecretsManager)
	harness.WantsNot(t, h.run(changed, "publish", dir, "--kms-key-id", "alias/a"), warning)
	harness.WantsNot(t, h.run(unchanged, "publish", dir, "--kms-key-id", "alias/a"), warning)
	harness.Wants(t, h.run(unchanged, "publish", dir, "--kms-key-id", "alias/b"), warning, "update-secret")
	c.Rotate(dir)
	harness.Wants(t, h.run(failed, "publish", dir, "--kms-key-id", "alias/b"), "alias/a", "update-secret")
	harness.Wants(t, h.run(changed, "publish", dir, "--kms-key-id", "1234abcd-12ab-34cd-56ef-1234567890ab"),
		warning, "cannot be compared")
}

func TestPublish_StopsIfTheKMSKeyLookupFails(t *testing.T) {
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Parameter(), dir)
	c.Rotate(dir)
	h := awsHosts(t, c, harness.InParameterStore)
	h.env = append(h.env, "AWS_MAX_ATTEMPTS=1")
	c.Proxy.Inject(moto.Unavailable("DescribeParameters", 1), moto.Fault{Operation: "DescribeParameters",
		Act: func(x *moto.Exchange) moto.Response {
			return x.Forward().Edit(func(page map[string]any) { delete(page, "Parameters") })
		}})
	for range 2 {
		harness.Wants(t, h.run(failed, "publish", dir), "could not look up the KMS key", "--kms-key-id")
	}
	c.WroteNothing(c.Parameter())
}

func TestPublish_DoesNotTakeTheKMSKeyFromAStaleListing(t *testing.T) {
	c := harness.NewCloud(t)
	dir, old := c.Publisher()
	h := awsHosts(t, c, harness.InParameterStore)
	c.Proxy.Inject(moto.AlternateStale("DescribeParameters"))
	// The second command of each pair lists the parameter, to compare the keys.
	h.run(changed, "publish", dir, "--kms-key-id", "alias/old")
	h.run(unchanged, "publish", dir, "--kms-key-id", "alias/old")
	c.Rotate(dir)
	h.run(changed, "publish", dir, "--kms-key-id", "alias/new")
	h.run(unchanged, "publish", dir, "--kms-key-id", "alias/new")

	c.Retire(dir)
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests, "PutParameter"))
	h.run(changed, "publish", dir, "--allow-replacing-published", old)
	if !strings.Contains(strings.Join(requests.All(), ""), `"KeyId":"alias/new"`) {
		t.Error("the new version does not have the parameter's current key")
	}
}
