package authority

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Two well-formed fingerprints, which are valid as consents.
var (
	printA = "SHA256:" + base64.RawStdEncoding.EncodeToString(bytes.Repeat([]byte("a"), 32))
	printB = "SHA256:" + base64.RawStdEncoding.EncodeToString(bytes.Repeat([]byte("b"), 32))
)

// holding returns a side that holds a valid authority with these fingerprints.
func holding(fingerprint, previous string) wireshare.Side {
	return wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{
		Fingerprint: fingerprint, PreviousFingerprint: previous,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(10000 * time.Hour),
	}}
}

// describeChoices lists the distinct actions of the choices, with "refused" for an error.
func describeChoices(candidates []possibleDecision) string {
	text, seen := "", map[string]bool{}
	for _, one := range candidates {
		word := string(one.decision.Action)
		if one.err != nil {
			word = "refused"
		}
		if !seen[word] {
			text += " " + word
		}
		seen[word] = true
	}
	return text[1:]
}

// An unknown argument may become null, or a value that allows a write.
func TestChoose_TriesEveryValueOfUnknownArguments(t *testing.T) {
	absent := wireshare.Side{State: wireshare.Absent}
	nothing := wireshare.Observation{Local: absent, Published: absent}
	two := wireshare.Observation{Local: holding(printA, ""), Published: holding(printB, "")}
	rotated := wireshare.Observation{
		Local: holding(printA, printB), Published: holding(printB, ""),
	}
	unknown, bit := types.StringUnknown(), types.BoolUnknown()
	for name, test := range map[string]struct {
		observed wireshare.Observation
		model    model
		prior    model
		want     string
	}{
		"mint": {observed: nothing, model: model{MintIfAbsent: bit}, want: "refused mint [mint_if_absent]"},
		"mint, but one was accepted": {observed: nothing, model: model{MintIfAbsent: bit},
			prior: model{Fingerprint: types.StringValue(printA)}, want: "refused []"},
		"mint, but the state was moved here": {observed: nothing, model: model{MintIfAbsent: bit},
			prior: model{Store: newStoreObject(kindFile, "/x", types.StringNull())}, want: "refused []"},
		"mint, but both hold one": {
			observed: wireshare.Observation{Local: holding(printA, ""), Published: holding(printA, "")},
			model:    model{MintIfAbsent: bit, AllowReplacingLocal: unknown}, want: "hold []"},
		"a consent to publish": {observed: two, model: model{AllowReplacingPublished: unknown},
			want: "refused publish [allow_replacing_published]"},
		"both consents": {observed: two,
			model: model{AllowReplacingPublished: unknown, AllowReplacingLocal: unknown},
			want:  "refused publish adopt [allow_replacing_published allow_replacing_local]"},
		"a consent that helps nothing": {observed: rotated, model: model{AllowReplacingLocal: unknown},
			want: "refused []"},
		"rotations": {observed: rotated, model: model{PublishRotations: bit},
			want: "refused publish [publish_rotations]"},
		"rotations, and a known consent": {observed: rotated, model: model{PublishRotations: bit,
			AllowReplacingPublished: types.StringValue(printB)}, want: "publish []"},
		"nothing unknown": {observed: two, want: "refused []"},
	} {
		t.Run(name, func(t *testing.T) {
			checkStore := func(wireshare.Decision) error { return nil }
			candidates, undecided := (&operation{authorityResource: &authorityResource{}}).resolveConfig(context.Background(), test.model, test.prior).possibleDecisions(&test.model, test.observed, checkStore)
			if got := fmt.Sprint(describeChoices(candidates), " ", undecided); got != test.want {
				t.Errorf("%s, want %s", got, test.want)
			}
		})
	}
}

func TestChoose_RefusesWhatStoreCheckRejects(t *testing.T) {
	absent := wireshare.Side{State: wireshare.Absent}
	m := model{MintIfAbsent: types.BoolUnknown()}
	candidates, undecided := (&operation{authorityResource: &authorityResource{}}).resolveConfig(context.Background(), m, model{}).possibleDecisions(&m, wireshare.Observation{Local: absent, Published: absent},
		func(wireshare.Decision) error { return errors.New("too large") })
	if got := describeChoices(candidates); got != "refused" || undecided != nil {
		t.Errorf("%s %v", got, undecided)
	}
}

func TestSetComputedFromDecisions_KeepsOnlyValuesCommonToAllChoices(t *testing.T) {
	observed := wireshare.Observation{Local: holding(printA, ""), Published: holding(printB, "")}
	publish := possibleDecision{decision: wireshare.Decision{Action: wireshare.ActionPublish, Fingerprint: printA}}
	adopt := possibleDecision{decision: wireshare.Decision{Action: wireshare.ActionAdopt, Fingerprint: printB}}
	refused := possibleDecision{err: wireshare.ErrDiffer}
	var one, both model
	one.setComputedFromDecisions(resolvedConfig{}, observed, allowedDecisions([]possibleDecision{refused, publish}))
	if one.Fingerprint.ValueString() != printA || !one.Outcome.IsUnknown() {
		t.Errorf("publish: %v %v", one.Fingerprint, one.Outcome)
	}
	both.setComputedFromDecisions(resolvedConfig{}, observed, allowedDecisions([]possibleDecision{refused, publish, adopt}))
	if !both.Fingerprint.IsUnknown() || !both.PublishedFingerprint.IsUnknown() ||
		!both.LocalPreviousFingerprint.IsNull() {
		t.Errorf("both: %v %v", both.Fingerprint, both.LocalPreviousFingerprint)
	}
	if len(allowedDecisions([]possibleDecision{refused})) > 0 {
		t.Error("a refusal was planned")
	}
}

func TestResolve_DetectsNewStore(t *testing.T) {
	prior := model{Store: newStoreObject(kindFile, "/a", types.StringNull()), StateDir: types.StringValue("/s"),
		Outcome: types.StringValue(string(wireshare.OutcomePublished))}
	same := (&operation{authorityResource: &authorityResource{}}).resolveConfig(context.Background(), prior, prior)
	other := (&operation{authorityResource: &authorityResource{}}).resolveConfig(context.Background(), model{Store: newStoreObject(kindFile, "/b", types.StringNull())}, prior)
	if same.storeChanged || !other.storeChanged || !other.decisionSettings.NewStore {
		t.Errorf("%+v\n%+v", same, other)
	}
}

// A computed attribute that is missing from the list would never get a value.
func TestComputed_ListsEveryComputedAttributeOnce(t *testing.T) {
	var m model
	seen := map[*types.String]string{}
	for _, attribute := range computedAttributes {
		if other := seen[attribute.modelField(&m)]; other != "" {
			t.Errorf("%s and %s are one", attribute.name, other)
		}
		seen[attribute.modelField(&m)] = attribute.name
	}
	if len(seen) != len(computedAttributeSchemas()) || len(seen) != 12 {
		t.Errorf("%d attributes", len(seen))
	}
}

// Some nodes may still trust only an authority that one host has retired.
func TestAuthorityReplacedDetail_ReportsDroppedPreviousAuthority(t *testing.T) {
	along := wireshare.Warning{Kind: wireshare.WarnReplaces, Fingerprint: "M", Other: "N", Carried: true,
		Names: []string{"local"}, Along: "OLD"}
	text := authorityReplacedDetail("/d", publishDestination{}, along)
	if !strings.Contains(text, "OLD is dropped too") || strings.Contains(text, "No node is cut off") {
		t.Error(text)
	}
	along.Along = ""
	if text = authorityReplacedDetail("/d", publishDestination{}, along); !strings.Contains(text, "No node is cut off") {
		t.Error(text)
	}
}
