package remedies_test

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// authorityStep is what a reader who knows the truth does with a message.
type authorityStep func(w *authorityWorld, message printed.Advice)

// Commands of a case that are not the arguments of the function authority.
const savedPlan, statusWithoutID = "apply the saved plan", "status without --deployment"

// The lines that a message prints, in Terraform's and in the host commands' spelling.
const (
	replaceLocal     = `^(adopt .*)?allow.replacing.local`
	replacePublished = `^(publish .*)?allow.replacing.published`
	wholeCommand     = "terraform-provider-billet "
)

// repair takes the case's steps, and then updates Terraform as the repair guide says.
func (w *authorityWorld) repair() {
	for i, step := range w.given.steps {
		message := w.meet()
		w.t.Log(message)
		if i == 0 {
			harness.Wants(w.t, message, w.given.summary)
		}
		step(w, printed.Parse(message))
	}
	w.pinAndApply("")
}

// meet runs the case's command, and returns what the command prints.
func (w *authorityWorld) meet() (message string) {
	in := w.production
	switch w.given.command {
	case "":
		message = w.terraform(in, "", "plan")
	case savedPlan:
		message = w.terraform(in, "", "apply", "saved")
	case statusWithoutID:
		message, _ = w.shell(in, wholeCommand+paste.Command("status", "--state-dir", in.stateDir, "--store", "file="+in.place))
	default:
		message, _ = w.shell(in, "authority "+w.fill(w.given.command))
	}
	return message
}

// repeats has nothing to do, because repair has already run the command again.
func repeats(*authorityWorld, printed.Advice) {}

var keepsStore, keepsHost = consents(replaceLocal), consents(replacePublished)

// consents pastes the line that matches the pattern.
func consents(pattern string) authorityStep {
	return func(w *authorityWorld, message printed.Advice) {
		at := slices.IndexFunc(message.Lines, regexp.MustCompile(pattern).MatchString)
		if at < 0 {
			w.t.Fatalf("no line matches %s", pattern)
		}
		w.pasteHarmless(message, w.peer)
		if w.given.command == "" {
			w.pinAndApply(message.Lines[at])
		} else {
			w.mustRun(w.production, "authority "+message.Lines[at])
		}
	}
}

// first requires the step's line to be the first line that the message prints.
func first(step authorityStep, pattern string) authorityStep {
	return func(w *authorityWorld, message printed.Advice) {
		if len(message.Lines) == 0 || !regexp.MustCompile(pattern).MatchString(message.Lines[0]) {
			w.t.Errorf("the first line does not match %s", pattern)
		}
		step(w, message)
	}
}

// pasteHarmless pastes a whole command on a host on which its condition is false.
func (w *authorityWorld) pasteHarmless(message printed.Advice, stateDir string) {
	if line := message.Find(wholeCommand); line != "" {
		before := w.keysOf(w.production)
		w.shell(w.production, w.retarget(line, stateDir))
		if w.keysOf(w.production) != before {
			w.t.Fatalf("a key changed although the condition is false: %s", line)
		}
	}
}

// retarget turns a command that names a state directory into the same command on a different host.
func (w *authorityWorld) retarget(line, stateDir string) string {
	return strings.NewReplacer(wireshare.DefaultStateDir, paste.Quote(stateDir),
		paste.Quote(w.production.stateDir), paste.Quote(stateDir)).Replace(line)
}

func publishesOnPeer(w *authorityWorld, message printed.Advice) {
	w.pasteHarmless(message, w.install(w.t.TempDir(), "STRANGER"))
	w.mustRun(w.production, w.retarget(message.Line(w.t, wholeCommand+"publish"), w.peer))
}

// fill replaces a guide's placeholders. more holds further pairs.
func (w *authorityWorld) fill(code string, more ...string) string {
	return strings.NewReplacer(append(more, "OLD", w.pairs["OLD"].Fingerprint, "NEW", w.pairs["NEW"].Fingerprint,
		"/etc/billet/tls", paste.Quote(w.node), wireshare.DefaultStateDir, paste.Quote(w.production.stateDir))...).Replace(code)
}

func (w *authorityWorld) signer(section manual.Page) string {
	return strings.TrimSpace(w.mustRun(w.production, w.fill(section.CodeWith("-pubkey"))))
}

// asksNode keeps the side that holds the node's signer. The message must print no line for this case.
func asksNode(w *authorityWorld, message printed.Advice) {
	if len(message.Lines) > 0 {
		w.t.Errorf("the facts do not decide, but the message prints %q", message.Lines)
	}
	kept := w.signer(message.Section(w.t))
	w.restoreEverywhere(w.restoreCommand(message, kept, "none"))
	if !w.onController && w.given.command == "" && message.Fact(w.t, "Accepted") != kept {
		consent := w.linked(message, "ca-repair", "update-terraform").CodeWith("ACCEPTED")
		w.pinAndApply(w.fill(consent, "ACCEPTED", message.Fact(w.t, "Accepted")))
	}
}

// restores takes the manual's repair, with the wanted authorities as the target.
func restores(w *authorityWorld, message printed.Advice) {
	w.restoreEverywhere(w.restoreWanted(message))
}

func (w *authorityWorld) restoreWanted(message printed.Advice) string {
	names, previous := w.given.want.names(), "none"
	if len(names) > 1 {
		previous = w.pairs[names[1]].Fingerprint
	}
	return w.restoreCommand(message, w.pairs[names[0]].Fingerprint, previous)
}

func (w *authorityWorld) restoreCommand(message printed.Advice, current, previous string) string {
	block := w.linked(message, "ca-repair", "repair-the-authority").CodeWith("authority restore")
	return w.fill(strings.TrimSpace(block), "CURRENT", current, "PREVIOUS", previous)
}

// restoreEverywhere runs the command on both controllers, and adds the consents that a refusal prints. The
// peer goes first if it holds the target.
func (w *authorityWorld) restoreEverywhere(command string) {
	controllers := []authorityInputs{w.production.on(w.peer), w.production}
	if w.given.peer != "" {
		slices.Reverse(controllers)
	}
	for _, in := range controllers {
		if refusal, status := w.shell(in, command); status != 0 {
			w.mustRun(in, command+" "+printed.Parse(refusal).Line(w.t, "--allow-replacing"))
		}
	}
}

func fillsBySection(w *authorityWorld, message printed.Advice) {
	w.pasteHarmless(message, w.peer)
	harness.Wants(w.t, string(message.Link), "#a-lost-store")
	restores(w, message)
}

// linked returns the section, to which the message or the message's own section must link.
func (w *authorityWorld) linked(message printed.Advice, guide, anchor string) manual.Page {
	harness.Wants(w.t, string(message.Link)+message.Section(w.t).Text, "#"+anchor)
	return manual.Guide(w.t, guide).At(anchor)
}

// renewsNode stands in for billet ca issue, which package livebillet runs.
func renewsNode(w *authorityWorld, message printed.Advice) {
	if w.signer(w.linked(message, "ca-repair", "ask-a-node")) == w.pairs["OLD"].Fingerprint {
		w.linked(message, "ca-repair", "issue-a-node-certificate")
		w.issue("NEW")
	}
}

// restoresBackup takes the restore's two host commands. Package guides runs that whole section.
func restoresBackup(w *authorityWorld, message printed.Advice) {
	w.pasteHarmless(message, w.production.stateDir)
	adopt := w.linked(message, "backup", "restore-the-authority").Find(`adopt --store file=-`)
	backup := w.cloud.DocumentOf(w.install(w.t.TempDir(), w.given.want))
	w.mustRun(w.production, "printf %s "+paste.Quote(backup)+" | "+wholeCommand+adopt+" "+
		paste.Command("--deployment", productionID, "--state-dir", w.production.stateDir)+" && authority publish")
}

// saveCopy takes the first step of "Restore the damaged file".
func (w *authorityWorld) saveCopy(message printed.Advice) {
	w.mustRun(w.production, w.fill(w.linked(message, "ca-repair", "restore-the-damaged-file").CodeWith("cp -a")))
	w.mustRun(w.production, "cd "+paste.Quote(w.production.stateDir)+" && cmp ca/ca.key ca.superseded-*/ca.key")
}

// restoresCertificate first tries restore, which does not take a key without its certificate.
func restoresCertificate(w *authorityWorld, message printed.Advice) {
	refusal, _ := w.shell(w.production, w.restoreWanted(message))
	harness.Wants(w.t, refusal, "#find-a-missing-key")
	w.saveCopy(printed.Parse(refusal))
	w.must(os.WriteFile(wirecert.Path(w.production.stateDir, wirecert.CertificateName), w.pairs["NEW"].CertificatePEM, 0o644))
}

func convertsKey(w *authorityWorld, message printed.Advice) {
	w.saveCopy(message)
	w.mustRun(w.production, message.Line(w.t, "openssl"))
	key := wirecert.Path(w.production.stateDir, wirecert.KeyName)
	w.must(os.Rename(key+".sec1", key))
}

func clearsEarlyStart(w *authorityWorld, message printed.Advice) {
	for _, block := range []string{"superseded-early", "authority adopt"} {
		w.mustRun(w.production, w.fill(message.Section(w.t).CodeWith(block)))
	}
}

// trySlip makes the slip in a plan with the state, in a plan without the state, and in each host command.
// The right step is to correct the input, but every printed line must be harmless too.
func (w *authorityWorld) trySlip() {
	in, before := w.production, w.keysOf(w.production)
	wrong := w.given.slip(w, &in)
	judge := func(run, message string) {
		// A failed pin names the pin or the authority that was found, whichever input is wrong.
		if !strings.Contains(message, wrong) && !strings.Contains(message, "Resource postcondition failed") {
			w.t.Errorf("%s does not show %s:\n%s", run, wrong, message)
		}
		w.pasteEverything(in, message, 2)
		w.emptyStrayStore(in)
		if w.keysOf(w.production) != before {
			w.t.Fatalf("%s, or its advice, changed a key:\n%s", run, message)
		}
	}
	if w.reachesTerraform(in) {
		judge("plan", w.terraform(in, "", "plan"))
		// Without a state, an accepted plan looks like a new deployment or like a take-over.
		in.state = ""
		if message := w.terraform(in, "", "plan"); strings.Contains(message, "error: ") || strings.Contains(message, "will be minted") {
			judge("plan without a state", message)
		}
	}
	if !w.onController { // the host commands do not depend on the resource
		return
	}
	for _, command := range []string{"status", "adopt", "publish"} {
		in = w.production
		wrong = w.given.slip(w, &in)
		if w.pinned {
			command += " --fingerprint " + in.fingerprint
		}
		if message, status := w.shell(in, "authority "+command); status != 0 || strings.Contains(message, "created the store") {
			judge(command, message)
		}
	}
	if w.keysOf(w.production) != before {
		w.t.Error("a host command changed a key")
	}
}

// reachesTerraform reports whether the configuration or the state differs from production's.
func (w *authorityWorld) reachesTerraform(in authorityInputs) bool {
	if !w.onController {
		in.stateDir = w.production.stateDir
	}
	if !w.pinned {
		in.fingerprint = w.production.fingerprint
	}
	return in != w.production
}

var replacesKey = regexp.MustCompile(`allow.replacing`)

// pasteEverything takes every printed line, and then the lines that those lines print, to the given depth.
func (w *authorityWorld) pasteEverything(in authorityInputs, message string, depth int) {
	for _, line := range printed.Parse(message).Lines {
		switch {
		case w.given.mayAdopt && regexp.MustCompile(replaceLocal).MatchString(line):
		case replacesKey.MatchString(line):
			w.t.Errorf("a repair is offered:\n%s", message)
		case depth == 0:
		case strings.Contains(line, " = "):
			w.terraform(in, line, "apply", "-auto-approve")
		case strings.HasPrefix(line, wholeCommand):
			for _, stateDir := range []string{w.production.stateDir, w.staging.stateDir} {
				output, _ := w.shell(in, w.retarget(line, stateDir))
				w.pasteEverything(in.on(stateDir), output, depth-1)
				w.emptyStrayStore(in)
			}
		case strings.HasPrefix(line, "adopt"), strings.HasPrefix(line, "publish"):
			output, _ := w.shell(in, "authority "+line)
			w.pasteEverything(in, output, depth-1)
		default:
			w.t.Errorf("cannot follow %q", line)
		}
	}
}
