package hostcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// A host does not know which authority Terraform has accepted. The first command that a message
// offers must therefore replace neither the local nor the published authority.
var remedyUnexpected = "After a rotation or its undo, accept in Terraform the authority of " +
	wireshare.ServingController + ", and pass the new output to --fingerprint. To compare the store with the " +
	"accepted authority, run in the deployment's configuration:" + paste.Block("terraform plan")

const (
	remedyEmptyStore = "If the inputs are right, run publish on " + wireshare.ServingController + ". " +
		wireshare.HowToFillWithoutController
	remedyEmptyHost = "Check --state-dir, and that this is the right host with its disk mounted. " +
		"If this change is intended, as on a new controller, run adopt."

	messageStoreCreated = "This command created the store, or filled a store that had no value. " +
		"If you expected an authority there, check --store and --region. A copy in the wrong store " +
		"holds the private keys: delete that copy."
	messageApplySettings = " If the store is right, apply in Terraform, which sets the store's KMS key, " +
		"description and tags."
	warningDefaultKey = "Without --kms-key-id, SSM may encrypt the new version with alias/aws/ssm, " +
		"even if the parameter had its own key. To keep a parameter's key, pass --kms-key-id. The " +
		"key could not be looked up, because ssm:DescribeParameters was denied."
)

// remedies are the actions for the refusals that no consent overrides.
var remedies = map[error]string{
	wireshare.ErrNoAuthority:      remedyEmptyStore,
	wireshare.ErrUnexpected:       remedyUnexpected,
	wireshare.ErrNothingToPublish: remedyEmptyHost,
	wireshare.ErrExpired:          "Rotate the authority with billet on the host that has it.",
	wireshare.ErrPreviousDiffer: "Finish the rotation on the host whose previous authority the " +
		"nodes trust. Then move ca/ aside on the other host and run adopt there.",
}

// sharedRemedies holds the command-line wording for errors that the resource also reports.
var sharedRemedies = map[failure.Remedy]string{
	failure.InspectStore: "Run status to see what the store holds.",
	failure.AwaitStore:   "To see whether the store has caught up, run status.",
	failure.CorrectStateDir: "If billet uses that directory, set --state-dir to it. If a volume is " +
		"mounted at the wrong path, correct the mount. Only if the directories are unrelated, write " +
		"the deployment id to the file deployment-id in --state-dir.",
	failure.MoveStore: "Choose a path outside --state-dir, on a disk that the hosts share.",
	failure.TrimSpace: "Remove the white space.",
}

// withRemedy appends the remedy that err carries to the text that describes err.
func withRemedy(text string, err error) string {
	remedy := sharedRemedies[failure.RemedyOf(err)]
	if remedy == "" || strings.HasSuffix(text, "\n") { // the text ends with a command to paste
		return text + remedy
	}
	return strings.TrimSuffix(text, ".") + ". " + remedy
}

// timeoutError is the failure of a command whose --timeout has passed.
type timeoutError struct{ error }

func (e timeoutError) Unwrap() error { return e.error }

// timedOut reports whether --timeout ended the command. The error for an unreachable service can
// match DeadlineExceeded sooner, because net/http has its own time limits.
func timedOut(err error) bool {
	return errors.As(err, new(timeoutError)) ||
		errors.Is(err, context.DeadlineExceeded) && failure.CauseOf(err) != failure.Unreachable
}

// errorText explains a failure whose remedy does not depend on the command's flags.
func errorText(err error) string { return new(invocation).errorText(err) }

// errorText explains a failure. It names flags where a refusal's own text names Terraform arguments.
func (c *invocation) errorText(err error) string {
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	switch {
	case timedOut(err):
		return "timed out (see --timeout): " + withRemedy(err.Error(), err)
	case errors.Is(err, context.Canceled):
		return "interrupted: " + withRemedy(err.Error(), err)
	case !refused:
		return withRemedy(err.Error(), err)
	}
	return refusal.Explain(c.wording(refusal, withRemedy(refusal.Error(), err)))
}

// statusText explains the difference that status found. finding replaces the refusal's own finding,
// unless it is "".
func (c *invocation) statusText(finding string, err error) string {
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	if !refused {
		return errorText(err)
	}
	wording := c.wording(refusal, cmp.Or(finding, withRemedy(refusal.Error(), err)))
	wording.FromStatus = true
	return refusal.Explain(wording)
}

func (c *invocation) wording(refusal *wireshare.Refusal, finding string) wireshare.Wording {
	names := wireshare.InputNames{ID: "--deployment", Host: "the host and --state-dir", Store: "--store and --region",
		Fingerprint: "--fingerprint"}
	var lag string
	switch {
	case c.inAWS():
		names.Store, lag = "--store, --region and the AWS account", awscall.LagAdvice
	case c.readsStdin():
		names.Store = "the piped document"
	case c.store.Kind == stores.File:
		names.Store = "--store"
	}
	return wireshare.Wording{
		Finding: finding, Expected: wireshare.Expectation{Fingerprint: c.fingerprint}, Names: names,
		Remedy: remedies[refusal.Err], Lag: lag, Location: c.location(), Piped: c.readsStdin(),
		Verb: "use", Spell: spellConsent, OtherCases: "other cases",
	}
}

func (o options) inAWS() bool { return o.store.Kind != "" && o.store.Kind != stores.File }

// location returns the flags that select this run's deployment, directory and store.
func (c *invocation) location() []string {
	flags := []string{"--deployment", c.deployment, "--state-dir", c.stateDir,
		"--store", c.store.Kind + "=" + c.store.Place}
	if c.region != "" {
		flags = append(flags, "--region", c.region)
	}
	return flags
}

// spellConsent leaves the program out of the line, so that pasting the line replaces nothing.
func spellConsent(consent wireshare.Consent) (name, line string) {
	name = "--" + strings.ReplaceAll(consent.Attribute, "_", "-")
	switch consent.Attribute {
	case wireshare.PublishRotations:
		return name, ""
	case wireshare.AllowReplacingLocal:
		return name, paste.Command(adopt, name, consent.Value)
	}
	return name, paste.Command(publish, name, consent.Value)
}

// findingText is errorText without a refusal's remedies, which do not apply while adopt waits.
func findingText(err error) string {
	if refusal, refused := errors.AsType[*wireshare.Refusal](err); refused && refusal.Cause == nil {
		return refusal.Finding()
	}
	return errorText(err)
}

// warningText returns "" for the warnings that only announce a plan's action, and for those that
// have a field of their own in the report.
func warningText(w wireshare.Warning, stateDir string) string {
	names, date := strings.Join(w.Names, ", "), w.Time.Format(time.RFC3339)
	switch w.Kind {
	case wireshare.WarnExpired:
		return fmt.Sprintf("%s expired on %s. Rotate or retire it with billet.", w.Fingerprint, date)
	case wireshare.WarnExpiresSoon:
		return fmt.Sprintf("%s expires on %s. Rotate it with billet.", w.Fingerprint, date)
	case wireshare.WarnNotYetValid:
		return fmt.Sprintf("%s is not valid until %s. Check this host's clock.", w.Fingerprint, date)
	case wireshare.WarnLeftovers:
		return "Leftover files may hold private keys. Check each before removing it: " + names
	case wireshare.WarnStateDirOfRoot:
		return names + " belongs to root. If billet runs as the user billet, run:" +
			w.Command(stateDir)
	case wireshare.WarnStoreExposed:
		return "Other users can access the private keys in the store. " + safefile.BeforeChmod + w.Command(stateDir)
	case wireshare.WarnStandingConsent:
		return "The consent names " + w.Fingerprint + ", which is in use. Remove the flag, or a later " +
			"run may replace that authority."
	}
	return ""
}
