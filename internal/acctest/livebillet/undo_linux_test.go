package livebillet

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// The tests in this file need no billet binary. They simulate the rotation of later billet
// versions, whose certificates name their predecessor. That name makes the host commands stricter
// about a rollback.

// simulateRotation rotates on the first host, publishes, and adopts on the others.
func (o *operator) simulateRotation(hosts ...host) {
	o.t.Helper()
	_, next, err := wirecerttest.Rotate(o.t.Context(), hosts[0].stateDir, wirecerttest.Deployment)
	must(o.t, err)
	o.values["NEW"] = next
	o.run(hosts[0], "authority publish")
	for _, h := range hosts[1:] {
		o.run(h, "authority adopt --allow-replacing-local OLD")
	}
}

func (o *operator) simulateRetirement(hosts ...host) {
	o.t.Helper()
	for _, h := range hosts {
		must(o.t, wirecerttest.Retire(o.t.Context(), h.stateDir))
	}
	o.run(hosts[0], "authority publish")
}

func TestUndo_RestoresAFileStoreAndEveryHost(t *testing.T) {
	t.Parallel()
	for name, test := range undoCases {
		t.Run(name, func(t *testing.T) {
			o := newOperator(t, t.TempDir())
			var hosts []host
			for range test.controllers {
				hosts = append(hosts, host{stateDir: t.TempDir()})
			}
			o.provision(hosts...)
			o.simulateRotation(hosts...)
			if test.retired {
				o.simulateRetirement(hosts...)
			}
			source := hosts[len(hosts)-1]
			o.undo(func() { o.run(source, o.fileStoreBlock(source, test.retired)) }, hosts...)
		})
	}
}

var undoCases = map[string]struct {
	controllers int
	retired     bool
}{
	"one controller":                  {1, false},
	"two controllers":                 {2, false},
	"two controllers, after retiring": {2, true},
}

func TestUndo_ChangesNoStoreAndStartsNoServerWithoutTheOldKey(t *testing.T) {
	t.Parallel()
	o, h := newOperator(t, t.TempDir()), host{stateDir: t.TempDir()}
	o.provision(h)
	o.simulateRotation(h)
	block := o.fileStoreBlock(h, false)
	o.wantFailure(h, strings.Replace(block, "ca/ca-previous", "ca/ca", 1))
	o.simulateRetirement(h)
	o.wantFailure(h, block)
	o.run(h, "authority status --fingerprint NEW")
	o.wantFailure(h, guideBlock(t, undoHeading, "systemctl start"))
}

func TestUndo_CanBeRepeatedAfterSkippingStoreRestore(t *testing.T) {
	t.Parallel()
	o := newOperator(t, t.TempDir())
	a, b := host{stateDir: t.TempDir()}, host{stateDir: t.TempDir()}
	o.provision(a, b)
	o.simulateRotation(a, b)
	o.wantFailure(a, guideBlock(t, undoHeading, "authority adopt"))
	o.undo(func() { o.run(b, o.fileStoreBlock(b, false)) }, a, b)
}

func TestUndo_RestoresAnAWSStoreFromItsHistoryAfterRetiring(t *testing.T) {
	t.Parallel()
	if Enabled() {
		t.Skip("make test-all runs this test; the network namespace of make test-billet cannot install moto")
	}
	programs.Require(t, "aws")
	const currentVersion = "aws secretsmanager get-secret-value --secret-id NAME " +
		"--version-stage AWSCURRENT --query VersionId --output text"
	for _, kind := range []string{"secrets_manager", "ssm_parameter"} {
		t.Run(kind, func(t *testing.T) {
			o, h := newOperator(t, t.TempDir()), host{stateDir: t.TempDir()}
			place := fmt.Sprint("/undo-", time.Now().UnixNano())
			o.store = kind + "=" + place
			o.env = append(o.env, "AWS_ENDPOINT_URL="+acctest.SharedMoto(t).URL,
				"AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=test-secret-key",
				"AWS_REGION=eu-west-1", "AWS_DEFAULT_REGION=eu-west-1")
			o.provision(h)
			o.values["NAME"] = place
			first := manual.EarlierVersion{Kind: kind, Name: place + "/node-wire-authority", Region: "eu-west-1",
				Deployment: wirecerttest.Deployment, Version: "1", Fingerprint: "NEW"}
			if kind == "secrets_manager" {
				first.Name, first.Version = place, strings.TrimSpace(o.run(h, currentVersion))
			}
			o.simulateRotation(h)
			o.simulateRetirement(h)
			if kind == "secrets_manager" {
				first.CurrentVersion = strings.TrimSpace(o.run(h, currentVersion))
			}
			o.find("Stop:", o.wantFailure(h, first.Restore(t)))
			first.Fingerprint = "OLD"
			o.undo(func() { o.run(h, first.Restore(t)) }, h)
		})
	}
}
