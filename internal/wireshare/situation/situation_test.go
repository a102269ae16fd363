package situation_test

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// longestDamage is the longest finding of package wirecert about a damaged file.
const longestDamage = `/d/ca/ca.key: it must be a SEC1 "EC PRIVATE KEY": it is labelled PKCS#8 and is a PKCS#8 ` +
	"Ed25519 key; a node-wire authority has an ECDSA key"

func fingerprint(name string) string {
	if name == "" {
		return ""
	}
	return "SHA256:" + strings.Repeat(name, 42) + "A"
}

// wholeSides returns three keys with every previous authority and predecessor, and one reissued certificate.
func wholeSides() (all []wireshare.Side) {
	for _, current := range []string{"A", "B", "C"} {
		others := slices.DeleteFunc([]string{"", "A", "B", "C"}, func(name string) bool { return name == current })
		for _, previous := range others {
			for _, replaces := range others {
				all = append(all, wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{Fingerprint: fingerprint(current),
					PreviousFingerprint: fingerprint(previous), Replaces: fingerprint(replaces)}})
			}
		}
	}
	reissued := all[0]
	reissued.Info.CertificateSHA256 = "reissued"
	return append(all, reissued)
}

func observations(yield func(wireshare.Observation) bool) {
	shared := append(wholeSides(), wireshare.Side{State: wireshare.Absent}, wireshare.UnreadableSide(errors.New("denied")),
		wireshare.Side{State: wireshare.Unreadable, Other: wireshare.OtherAuthority{Deployment: "other", Fingerprint: fingerprint("D")}})
	hosts := append(slices.Clone(shared), wireshare.Side{State: wireshare.NoHost},
		wireshare.Side{State: wireshare.Absent, Marker: true}, wireshare.Side{State: wireshare.Absent, Interrupted: true})
	for _, previous := range [][]string{nil, {fingerprint("B")}} {
		hosts = append(hosts, wireshare.Side{State: wireshare.Unreadable, Reason: longestDamage, Damage: &wirecert.Damage{
			Current: []string{fingerprint("A")}, Previous: previous}})
	}
	for _, host := range hosts {
		for _, store := range append(shared, wireshare.Side{State: wireshare.Unreadable, Reason: longestDamage, Invalid: true}) {
			if !yield(wireshare.Observation{Local: host, Published: store}) {
				return
			}
		}
		if !yield(wireshare.Observation{Local: host, Published: wireshare.Side{State: wireshare.Absent},
			Earlier: wirecert.Info{Fingerprint: fingerprint("B"), Replaces: fingerprint("A")}}) {
			return
		}
	}
}

// runs returns every kind of run. The keys are symmetrical, so one expected key is enough.
func runs() (all []situation.Run) {
	for _, medium := range []situation.Medium{situation.File, situation.AWS, situation.Pipe} {
		for _, expected := range []string{"", fingerprint("A")} {
			run := situation.Run{Spelling: situation.Commands, Medium: medium, Expected: expected, Written: failure.NothingWritten}
			for _, run.IDFromHost = range []bool{true, false} {
				all = append(all, run)
			}
			run.Spelling = situation.Terraform
			for run.History = range situation.Changed + 1 {
				if medium != situation.Pipe && (run.History == situation.Unrecorded) == (expected == "") {
					all = append(all, run)
				}
			}
		}
	}
	for _, run := range all {
		if run.History != situation.Unrecorded {
			rotating, retired := run, run
			rotating.ExpectedPrevious, retired.ExpectedReplaces = fingerprint("B"), fingerprint("B")
			all = append(all, rotating, retired)
		}
	}
	return all
}

func settingsOf(run situation.Run) wireshare.Settings {
	return wireshare.Settings{Remembers: run.History != situation.Unrecorded, NewStore: run.History == situation.Changed,
		PriorLocalPrevious: run.ExpectedPrevious}
}

// refusalsOf yields the refusals of a plan, or of the three host commands.
func refusalsOf(o wireshare.Observation, run situation.Run) iter.Seq[*wireshare.Refusal] {
	var found []*wireshare.Refusal
	add := func(applies bool, err error) {
		if refusal, ok := errors.AsType[*wireshare.Refusal](err); ok && applies {
			found = append(found, refusal)
		}
	}
	if run.Spelling == situation.Terraform {
		_, err := wireshare.Decide(o, run.Expected, settingsOf(run), time.Time{})
		add(true, err)
	} else if o.Local.State != wireshare.NoHost && o.Earlier.Fingerprint == "" { // a command remembers nothing
		_, err := wireshare.Decide(o, "", wireshare.Settings{}, time.Time{})
		unexpected := func(s wireshare.Side) bool {
			return run.Expected != "" && s.State == wireshare.Whole && s.Info.Fingerprint != run.Expected
		}
		add(!o.Empty(), err)
		add(unexpected(o.Local) || unexpected(o.Published), o.Refuse(wireshare.ErrUnexpected))
		add(unexpected(o.Local) && o.Published.State == wireshare.Absent, o.Refuse(wireshare.ErrPredecessorMissing))
		add(o.Published.State == wireshare.Absent && o.Local.Err() == nil, o.Refuse(wireshare.ErrNoAuthority))
		add(o.Local.State == wireshare.Absent, o.Refuse(wireshare.ErrNothingToPublish))
		add(run.IDFromHost && o.Published.State == wireshare.Absent, o.Refuse(wireshare.ErrDeploymentUnconfirmed))
	}
	return slices.Values(found)
}

func TestExplain_IsShortAndPrintsOnlyAllowedStepsForAnyInput(t *testing.T) {
	measured := map[string]bool{}
	for _, run := range runs() {
		for o := range observations {
			for refusal := range refusalsOf(o, run) {
				message := situation.Explain(refusal, run)
				for _, problem := range []string{forbidden(o, run, message.First.Line), forbidden(o, run, message.Second.Line),
					withheld(refusal, run, message)} {
					if problem != "" {
						t.Fatalf("%s:\n%s\n%+v\n%+v", problem, message, run, o)
					}
				}
				// A host command prints the reason as its summary.
				if prose := fmt.Sprint(refusal.Err, message.Finding, message.First, message.Second); !measured[prose] {
					measured[prose] = true
					if run.Spelling == situation.Commands {
						message.Finding = refusal.Err.Error() + "\n\n" + message.Finding
					}
					golden.CheckShape(t, message.String())
				}
			}
		}
	}
}

// continues reports whether the side holds or names the authority.
func continues(side wireshare.Side, authority string) bool {
	return authority != "" && slices.Contains(
		[]string{side.Info.Fingerprint, side.Info.PreviousFingerprint, side.Info.Replaces}, authority)
}

func isStateStore(run situation.Run) bool {
	return run.History == situation.SameName || run.History == situation.Confirmed
}

// forbidden returns the rule that a line to paste breaks, or "".
func forbidden(o wireshare.Observation, run situation.Run, line string) string {
	plain := strings.ReplaceAll(line, "-", "_")
	replacesHost := strings.Contains(plain, wireshare.AllowReplacingLocal)
	publishes, elsewhere := strings.Contains(line, "publish"), strings.HasPrefix(line, "terraform-provider-billet ")
	switch {
	case !replacesHost && !publishes:
	case o.Local.Err() != nil || o.Published.Err() != nil:
		return "a side that cannot be read is replaced or copied"
	case publishes && run.Medium == situation.Pipe && o.Published.State == wireshare.Whole:
		return "a pipe is published to"
	case run.IDFromHost && !elsewhere && (replacesHost || o.Published.State == wireshare.Absent) &&
		!strings.Contains(line, "--deployment"):
		return "the command requires --deployment"
	case run.IDFromHost && !elsewhere && o.Published.State == wireshare.Absent && !continues(o.Local, run.Expected):
		return "an empty store is filled under an unconfirmed ID"
	case elsewhere && !strings.Contains(line, "--fingerprint "+run.Expected):
		return "a controller may publish any authority"
	case strings.Contains(line, " = ") && !allows(o, run, line):
		return "the consent does not end the refusal"
	case replacesHost && !continues(o.Published, o.Local.Info.Fingerprint) && !isStateStore(run) &&
		!continues(o.Published, run.Expected):
		return "the authority of an unconfirmed store is adopted or accepted"
	case replacesHost, o.Published.State == wireshare.Absent, continues(o.Local, o.Published.Info.Fingerprint):
	case !isStateStore(run):
		return "a store that may never have held the accepted authority is overwritten"
	case !elsewhere && !continues(o.Local, run.Expected):
		return "the store is overwritten with an authority that was not accepted"
	}
	return ""
}

func allows(o wireshare.Observation, run situation.Run, line string) bool {
	name, value, _ := strings.Cut(line, " = ")
	given, s := map[string]string{name: strings.Trim(value, `"`)}, settingsOf(run)
	s.AllowReplacingLocal, s.AllowReplacingPublished = given[wireshare.AllowReplacingLocal], given[wireshare.AllowReplacingPublished]
	s.PublishRotations = name == wireshare.PublishRotations
	_, err := wireshare.Decide(o, run.Expected, s, time.Time{})
	return err == nil
}

// withheld returns the step that the message must print and lacks, or "".
func withheld(r *wireshare.Refusal, run situation.Run, message advice.Message) string {
	lines := strings.ReplaceAll(message.First.Line+message.Second.Line, "-", "_")
	adopts, publishes := strings.Contains(lines, wireshare.AllowReplacingLocal), strings.Contains(message.First.Line, "publish")
	switch differ := r.Err == wireshare.ErrDiffer; {
	case r.Err == wireshare.ErrLocalBehind && !adopts, r.Err == wireshare.ErrLocalAhead && run.Medium != situation.Pipe && !publishes:
		return "the rotation is not followed"
	case differ && (isStateStore(run) || r.Published == run.Expected) && !adopts:
		return "the host is not repaired"
	case differ && isStateStore(run) && r.Local == run.Expected && !continues(r.Observed.Published, run.Expected) && !publishes:
		return "the store is not repaired first"
	case r.Err == wireshare.ErrPublishedForeign && isStateStore(run) && !adopts:
		return "the live authority cannot be accepted"
	case r.Err == wireshare.ErrPublishedMissing && strings.Contains(lines, "publish") != (r.Observed.Earlier.Fingerprint == ""):
		return "the empty store must be filled, unless it last held a different authority"
	case r.Err == wireshare.ErrUnexpected && r.Observed.Local.State == wireshare.Whole && r.Observed.Published.State == wireshare.Whole &&
		!continues(r.Observed.Local, run.Expected) && !continues(r.Observed.Published, run.Expected) &&
		situation.Of(r, run) != situation.FingerprintDiffers:
		return "a fingerprint that neither side knows is not questioned"
	case situation.Of(r, run) == situation.Failed && r.Cause == nil:
		return "the reason has no situation"
	}
	return ""
}

func TestExplain_ReissuedCertificateAsksAboutAPreviousAuthorityThatWouldChange(t *testing.T) {
	const (
		none   = "certificate, set:"
		unused = "certificate, if no node still uses the retired authority, set:"
		secret = "certificate, if the retired authority has not leaked, set:"
	)
	for _, test := range []struct {
		host, store         content
		keepHost, keepStore string
	}{
		{"N", "N", none, none}, {"NK", "NK", none, none}, {"N", "NK", unused, secret}, {"NK", "N", secret, unused},
	} {
		s := system{tool: planOnHost}
		o := wireshare.Observation{Local: s.side(test.host), Published: s.side(test.store)}
		o.Local.Info.CertificateSHA256 = "reissued"
		_, err := wireshare.Decide(o, "", wireshare.Settings{}, time.Time{})
		message := situation.Explain(err.(*wireshare.Refusal), s.describe())
		if !strings.HasSuffix(message.First.Text, test.keepHost) || !strings.HasSuffix(message.Second.Text, test.keepStore) {
			t.Errorf("want %+v:\n%s", test, message)
		}
	}
}

func TestExplain_GivesTheControllerNoWindowsPath(t *testing.T) {
	const replaced = "--state-dir /var/lib/billet/server --store file=/STORE/PATH/ON/THE/CONTROLLER"
	_, err := wireshare.Decide(wireshare.Observation{Local: wireshare.Side{State: wireshare.NoHost},
		Published: wireshare.Side{State: wireshare.Absent}}, fingerprint("A"), wireshare.Settings{}, time.Time{})
	for _, test := range []struct{ stateDir, store, want string }{
		{`C:\billet`, `file=C:\share\ca.json`, replaced},
		{"", `file=\\server\share\ca.json`, replaced},
		{"c:/billet", "file=Z:/ca.json", replaced},
		{`C:\billet`, "secrets_manager=ca", "--state-dir /var/lib/billet/server --store secrets_manager=ca"},
		{"/srv/billet", "file=/mnt/ca.json", "--state-dir /srv/billet --store file=/mnt/ca.json"},
	} {
		run := situation.Run{Spelling: situation.Terraform, StateDir: test.stateDir, Store: test.store}
		if line := situation.Explain(err.(*wireshare.Refusal), run).First.Line; !strings.Contains(line, test.want) {
			t.Errorf("want %s in %s", test.want, line)
		}
	}
}
