package slips_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// The patterns with which a message names an input. A heading that only lists the inputs matches none.
const (
	namesID          = `(?i)check (the deployment ID|--deployment)|Replacement changes deployment|has the deployment ID`
	namesStore       = `(?i)(check|then) (--store|the store's name)|and the store\.|names the store|new store is`
	namesRegion      = `--region and|and --region|name, region and|and the store\.|(new store is|this run names) .* in region`
	namesStateDir    = `(?i)check (the host and )?(--state-dir|state_dir)|then the host and|Replacement changes state_dir`
	namesFingerprint = `--fingerprint is the odd one out|that authority.json names`
	namesWorkspace   = `(?i)right workspace, with the right variables|check the workspace and the variables`
)

// authoritySlip gives production's run one wrong input.
type authoritySlip struct {
	name string
	make func(w *authorityWorld, in *authorityInputs)
	// named must match each refusal, and each plan that has a state.
	named string
	// needsSeparateIDs and terraformOnly exclude the runs in which the slip is no slip.
	needsSeparateIDs, terraformOnly bool
	// likeDamage marks the slips that the facts cannot tell from damage if the IDs are shared, and neither
	// a state nor --fingerprint says which authority is expected. The host and the store then just differ.
	likeDamage bool
}

var authoritySlips = []authoritySlip{
	{name: "staging's ID", named: namesID, needsSeparateIDs: true,
		make: func(w *authorityWorld, in *authorityInputs) { in.id = w.staging.id }},
	{name: "mistyped ID", named: namesID,
		make: func(_ *authorityWorld, in *authorityInputs) { in.id = mistypedID }},
	{name: "mistyped ID in the store's name too", named: namesID,
		make: func(_ *authorityWorld, in *authorityInputs) { in.id, in.secret = mistypedID, in.secret+mistypedID }},
	{name: "staging's store", named: namesStore, likeDamage: true,
		make: func(w *authorityWorld, in *authorityInputs) { in.secret = w.staging.secret }},
	{name: "mistyped store", named: namesStore,
		make: func(_ *authorityWorld, in *authorityInputs) { in.secret += "x" }},
	{name: "staging's region", named: namesRegion, likeDamage: true,
		make: func(_ *authorityWorld, in *authorityInputs) { in.region = stagingRegion }},
	{name: "empty region", named: namesRegion,
		make: func(_ *authorityWorld, in *authorityInputs) { in.region = emptyRegion }},
	{name: "staging's state directory", named: namesStateDir, likeDamage: true,
		make: func(w *authorityWorld, in *authorityInputs) { in.stateDir = w.staging.stateDir }},
	{name: "empty state directory", named: namesStateDir,
		make: func(w *authorityWorld, in *authorityInputs) { in.stateDir = w.t.TempDir() }},
	{name: "staging's fingerprint", named: namesFingerprint,
		make: func(w *authorityWorld, in *authorityInputs) { in.fingerprint = w.staging.fingerprint }},
	{name: "staging's variables", named: namesWorkspace, terraformOnly: true,
		make: func(w *authorityWorld, in *authorityInputs) {
			in.id, in.secret, in.stateDir = w.staging.id, w.staging.secret, w.staging.stateDir
		}},
	{name: "staging's state", named: namesWorkspace, terraformOnly: true,
		make: func(w *authorityWorld, in *authorityInputs) { in.state = w.staging.state }},
}

func testAuthoritySlips(t *testing.T) {
	t.Parallel()
	for bits := range 8 {
		setup := authoritySetup{sharedID: bits&1 != 0, onController: bits&2 != 0, guarded: bits&4 != 0}
		// The guide spells out the region, and so do the setups with the guide's guards.
		setup.inheritsRegion = !setup.guarded
		t.Run(fmt.Sprintf("%+v", setup), func(t *testing.T) {
			t.Parallel()
			w := newAuthorityWorld(t, setup)
			for _, slip := range authoritySlips {
				if !slip.needsSeparateIDs || !setup.sharedID {
					w.try(slip)
				}
			}
		})
	}
}

// try makes the slip in a plan with the state, in a plan without the state, and in each host command.
func (w *authorityWorld) try(slip authoritySlip) {
	slipped := func() authorityInputs {
		in := w.production
		slip.make(w, &in)
		return in
	}
	likeDamage := slip.likeDamage && w.sharedID
	if in := slipped(); w.reachesTerraform(in) {
		w.judge(slip, "plan", in, w.terraform(in, "", "plan"), false)
		// Without a state, an accepted plan looks like a new deployment or like a take-over.
		in.state = ""
		if message := w.terraform(in, "", "plan"); strings.Contains(message, "error: Resource postcondition") {
			w.judge(authoritySlip{name: slip.name, named: namesWorkspace}, "plan without a state", in, message, false)
		} else if strings.Contains(message, "error: ") || strings.Contains(message, "will be minted") {
			w.judge(slip, "plan without a state", in, message, likeDamage)
		}
	}
	if slip.terraformOnly || !w.onController { // the host commands do not depend on the resource
		return
	}
	for _, command := range []string{"status", "adopt", "publish"} {
		in, before := slipped(), w.keys()
		message, status := w.shell(w.commandLine(in, command))
		if w.emptyStrayStore(in); w.keys() != before {
			w.t.Fatalf("%s, %s: a key changed:\n%s", slip.name, command, message)
		}
		if status != 0 || strings.Contains(message, "created the store") {
			w.judge(slip, command, in, message, likeDamage && !w.guarded)
		}
	}
}

// reachesTerraform reports whether the configuration or the state differs from production's.
func (w *authorityWorld) reachesTerraform(in authorityInputs) bool {
	if !w.onController {
		in.stateDir = w.production.stateDir
	}
	if !w.guarded {
		in.fingerprint = w.production.fingerprint
	}
	return in != w.production
}

var (
	replacesKey = regexp.MustCompile(`allow.replacing|(?i)move [^.]* aside|mv -T`)
	// These sentences forbid a step, or make it depend on what is false of a healthy system.
	harmlessProse = regexp.MustCompile(`Move nothing aside unless no node trusts|If this change is intended[^.]*\.`)
	tableRow      = regexp.MustCompile(`^(Accepted|This host|Published|Old authority): `)
	needsNoNode   = regexp.MustCompile(`Only if no node in any environment needs (this host's|the published) authority`)
)

// judge checks that the message names the slip, and then follows the message.
func (w *authorityWorld) judge(slip authoritySlip, run string, in authorityInputs, message string, likeDamage bool) {
	w.t.Helper()
	named, repair := regexp.MustCompile(slip.named).FindStringIndex(message), replacesKey.FindStringIndex(message)
	switch prose := harmlessProse.ReplaceAllString(message, ""); {
	case named == nil:
		w.t.Errorf("%s, %s: the input is not named:\n%s", slip.name, run, message)
	case likeDamage && (repair == nil || repair[0] < named[0]):
		w.t.Errorf("%s, %s: want the input first, and then the repair:\n%s", slip.name, run, message)
	case !likeDamage && (replacesKey.MatchString(prose) || strings.Contains(strings.ToLower(prose), "run adopt")):
		w.t.Errorf("%s, %s: a repair is offered:\n%s", slip.name, run, message)
	}
	before := w.keys()
	if w.follow(in, message, 2); w.keys() != before {
		w.t.Fatalf("%s, %s: following the message changed a key:\n%s", slip.name, run, message)
	}
	w.emptyStrayStore(in)
}

// follow takes every printed step, and then the steps that those steps print, to the given depth.
func (w *authorityWorld) follow(in authorityInputs, message string, depth int) {
	if depth == 0 {
		return
	}
	paragraphs := strings.Split(message, "\n\n")
	for i, paragraph := range paragraphs {
		if !strings.HasPrefix(paragraph, paste.Indent) || tableRow.MatchString(strings.TrimSpace(paragraph)) ||
			strings.Contains(paragraphs[i-1], "If this change is intended") {
			continue
		}
		conditions := needsNoNode.FindAllStringSubmatch(paragraphs[i-1], -1)
		for n, line := range strings.Split(paragraph, "\n") {
			if n >= len(conditions) || !w.isInUse(message, conditions[n][1]) {
				w.take(in, strings.TrimSpace(line), depth-1)
			}
		}
	}
}

// isInUse reports whether the nodes of either system need the authority that a condition names.
func (w *authorityWorld) isInUse(message, owner string) bool {
	row := map[string]string{"this host's": "This host", "the published": "Published"}[owner]
	found := regexp.MustCompile(`(?m)^ +` + row + `: +(\S+)`).FindStringSubmatch(message)
	return found != nil && slices.Contains([]string{w.production.fingerprint, w.staging.fingerprint}, found[1])
}

var stateDirFlag = regexp.MustCompile(`--state-dir ('[^']*'|\S+)`)

func (w *authorityWorld) take(in authorityInputs, step string, depth int) {
	switch {
	case step == "terraform plan":
		w.follow(in, w.terraform(w.production, "", "plan"), depth)
	case strings.Contains(step, " = "):
		w.terraform(in, step, "apply", "-auto-approve")
	case strings.HasPrefix(step, "terraform-provider-billet "):
		// The reader may take either controller for the controller that serves the nodes.
		for _, system := range []authorityInputs{w.production, w.staging} {
			output, _ := w.shell(stateDirFlag.ReplaceAllLiteralString(step, "--state-dir "+paste.Quote(system.stateDir)))
			there := in
			there.stateDir = system.stateDir
			w.follow(there, output, depth)
		}
	case strings.HasPrefix(step, "adopt "), strings.HasPrefix(step, "publish "):
		output, _ := w.shell(w.commandLine(in, step))
		w.follow(in, output, depth)
	default:
		w.t.Errorf("cannot follow %q", step)
	}
}
