package hostcmd_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

const lagAdvice = "AWS may be lagging, so first wait a minute and repeat the same command"

// pastResponses holds AWS's responses from before a rotation, by operation.
type pastResponses struct {
	mu        sync.Mutex
	responses map[string]moto.Response
}

func (p *pastResponses) record() moto.Fault {
	return moto.Fault{Act: func(x *moto.Exchange) moto.Response {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.responses[x.Operation] = x.Forward()
		return p.responses[x.Operation]
	}}
}

// replay answers from the past. A read of a parameter's numbered version cannot be stale.
func (p *pastResponses) replay(operation string) moto.Fault {
	return moto.Fault{
		Operation: operation,
		When:      func(x *moto.Exchange) bool { return !strings.Contains(x.Input("Name"), ":") },
		Act:       func(*moto.Exchange) moto.Response { return p.responses[operation] },
	}
}

func TestAccPublish_RetirementSucceedsWhenRepeatedAfterLag(t *testing.T) {
	t.Parallel()
	const secret, parameter = harness.InSecretsManager, harness.InParameterStore
	for name, test := range map[string]struct {
		kind string
		// The stale operations answer from before the rotation, once the operation staleAfter was sent.
		stale      []string
		staleAfter string
		finding    string
	}{
		"secret, before the write": {kind: secret, stale: []string{"GetSecretValue", "DescribeSecret"},
			finding: "InvalidParameterException"},
		"secret, only the value": {kind: secret, stale: []string{"GetSecretValue"}, finding: "now it is"},
		"secret, after the write": {kind: secret, stale: []string{"GetSecretValue", "DescribeSecret"},
			staleAfter: "UpdateSecretVersionStage", finding: "was published, but"},
		"parameter, before the write": {kind: parameter, stale: []string{"GetParameter", "DescribeParameters"},
			finding: "overwrote version 2"},
		"parameter, only the list": {kind: parameter, stale: []string{"DescribeParameters"}, finding: "not listed yet"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := harness.NewCloud(t)
			h, past := awsHosts(t, c, test.kind), pastResponses{responses: map[string]moto.Response{}}
			dir, _ := c.Publisher()
			h.run(changed, "publish", dir, "--kms-key-id", "alias/own")
			h.run(changed, "adopt", dir) // writes deployment-id
			c.Proxy.Inject(past.record())
			h.run(unchanged, "publish", dir, "--kms-key-id", "alias/own") // the flag makes publish describe the store
			c.Proxy.Heal()
			old, rotated := c.Rotate(dir)
			h.run(changed, "publish", dir)
			c.Retire(dir)

			lag := func() {
				for _, operation := range test.stale {
					c.Proxy.Inject(past.replay(operation))
				}
			}
			if test.staleAfter == "" {
				lag()
			} else {
				c.Proxy.Inject(moto.After(test.staleAfter, lag))
			}
			retire := []string{"--fingerprint", rotated, "--allow-replacing-published", old}
			output := exitsWith(t, 1, h.command("publish", dir, retire...))
			harness.Wants(t, output, test.finding, lagAdvice)

			c.Proxy.Heal()
			exitsWith(t, 0, h.command("publish", dir, retire...))
			h.run(unchanged, "status", dir)
		})
	}
}

func TestAccHostCommands_SucceedWhenRepeatedAfterNewStoreWasNotFound(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		kind, command, finding string
		// creates means that the command itself creates the store.
		creates, byARN bool
	}{
		"secret":        {kind: harness.InSecretsManager, command: "publish", finding: "ResourceExistsException"},
		"parameter":     {kind: harness.InParameterStore, command: "publish", finding: "ParameterAlreadyExists"},
		"read-back":     {kind: harness.InSecretsManager, command: "publish", finding: "was written", creates: true},
		"secret by ARN": {kind: harness.InSecretsManager, command: "adopt", finding: "does not exist", byARN: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := harness.NewCloud(t)
			h, place := awsHosts(t, c, test.kind), c.Secret()
			if test.kind == harness.InParameterStore {
				place = c.Parameter()
			}
			dir, _ := c.Publisher()
			if !test.creates {
				h.run(changed, "publish", dir)
			}
			if test.command == "publish" {
				c.Rotate(dir) // Secrets Manager would accept the same document again
			}
			if test.byARN {
				h.store = test.kind + "=" + *c.Described().ARN
			}
			c.Proxy.Inject(moto.NotFound("GetSecretValue", 0), moto.NotFound("DescribeSecret", 0),
				moto.NotFound("GetParameter", 0))
			harness.Wants(t, exitsWith(t, 1, h.command(test.command, dir)), test.finding, lagAdvice)
			c.Proxy.Heal()
			exitsWith(t, 0, h.command(test.command, dir))
			if got, want := c.PublishedFingerprint(place), c.Local(dir); got != want {
				t.Errorf("the store holds %s, want %s", got, want)
			}
		})
	}
}
