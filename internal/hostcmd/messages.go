package hostcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

const (
	messageStoreCreated = "This command created the store, or filled a store that had no value. " +
		"Unless you meant to fill an empty store, check --store. Only if --store was wrong, delete the " +
		"new copy, because it holds the private keys."
	messageCreatedInAWS = " Check --region too. If the store is right, apply in Terraform, which sets the " +
		"store's KMS key, description and tags."
	howToRestart     = advice.Guides + string(wireshare.Restart)
	restartIfRunning = "Restart billet-server on this host if it is running"
	messageAdopted   = restartIfRunning + ": " + howToRestart
	messagePublished = "Run status on every other controller, and follow its advice. Then restart " +
		"billet-server wherever the authority's files have changed. Finally, apply in Terraform. If the " +
		"accepted fingerprint changes, move any pin, and export authority.json again. To restart: " + howToRestart
	warningDefaultKey = "Without --kms-key-id, SSM may encrypt the new version with alias/aws/ssm, " +
		"even if the parameter had its own key. Runner hosts may then be able to read the private key. " +
		"To keep a parameter's key, pass --kms-key-id. The " +
		"key could not be looked up, because ssm:DescribeParameters was denied."
)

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

// timeoutError is the failure of a command whose --timeout has passed.
type timeoutError struct{ error }

func (e timeoutError) Unwrap() error { return e.error }

// timedOut reports whether --timeout ended the command. The error for an unreachable service can
// match DeadlineExceeded sooner, because net/http has its own time limits.
func timedOut(err error) bool {
	return errors.As(err, new(timeoutError)) ||
		errors.Is(err, context.DeadlineExceeded) && failure.CauseOf(err) != failure.Unreachable
}

// errorText describes a failure without the advice for a refusal.
func errorText(err error) string {
	text := err.Error()
	if remedy := sharedRemedies[failure.RemedyOf(err)]; remedy != "" {
		text = strings.TrimSuffix(text, ".") + ". " + remedy
	}
	switch {
	case timedOut(err):
		return "timed out (see --timeout): " + text
	case errors.Is(err, context.Canceled):
		return "interrupted: " + text
	default:
		return text
	}
}

// explain sets the report's error.
func (c *invocation) explain(r *report, err error) {
	if waiting, ok := errors.AsType[*waitError](err); ok {
		c.explain(r, waiting.last)
		r.Error = errorText(err) + ": " + r.Error
		return
	}
	r.Error = errorText(err)
	if refusal, ok := errors.AsType[*wireshare.RestoreRefusal](err); ok {
		r.Error += "\n\n" + situation.ExplainRestore(refusal, c.describeRun(err, r)).String()
		r.refused = true
	}
	if failed, ok := errors.AsType[*wireshare.HostStepError](err); ok {
		r.Error += "\n\n" + hostStepText(failed)
		r.storeSettled = true
	}
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	switch {
	case !refused, timedOut(err), errors.Is(err, context.Canceled):
	case errors.Is(refusal.Err, wirecert.ErrLock), errors.Is(refusal.Err, wirecert.ErrObstacle):
		r.Error = refusal.Detail // names the path and the cause, which the reason does not
	default:
		r.Error, r.refused = c.refusalText("", err, r), true
	}
}

// statusSummary returns "" if the refusal's own reason also suits status.
func (o options) statusSummary(difference error) string {
	switch {
	case errors.Is(difference, wireshare.ErrNoAuthority):
		return "No authority is published."
	case errors.Is(difference, wireshare.ErrUnexpected):
		return "The published authority is not the expected " + o.fingerprint + "."
	case errors.Is(difference, wireshare.ErrNothingToPublish):
		return "This host lacks the authority."
	}
	return ""
}

// refusalText returns the message of a *wireshare.Refusal. The summary defaults to the refusal's reason.
func (c *invocation) refusalText(summary string, err error, r *report) string {
	refusal, _ := errors.AsType[*wireshare.Refusal](err)
	return cmp.Or(summary, refusal.Err.Error()) + "\n\n" + situation.Explain(refusal, c.describeRun(err, r)).String()
}

func (c *invocation) describeRun(err error, r *report) situation.Run {
	store := c.store.Kind + "=" + c.store.Place
	run := situation.Run{
		Spelling: situation.Commands, Deployment: c.deployment, IDFromHost: c.defaultDeployment,
		StateDir: c.stateDir, Store: store, StoreName: store, Region: c.region, KMSKeyID: c.store.KMSKeyID,
		Expected: c.fingerprint, Written: r.effect(), Remedy: sharedRemedies[failure.RemedyOf(err)],
	}
	if c.inAWS() {
		run.Medium, run.StoreName = situation.AWS, store+" in region "+c.region
	} else if c.readsStdin() {
		run.Medium = situation.Pipe
	}
	return run
}

func (o options) inAWS() bool { return o.store.Kind != "" && o.store.Kind != stores.File }

// warningText returns "" for the warnings that only announce a plan's action, and for those that
// have a field of their own in the report.
func warningText(w wireshare.Warning, stateDir string) string {
	names, date := strings.Join(w.Names, ", "), w.Time.Format(time.RFC3339)
	switch w.Kind {
	case wireshare.WarnExpired, wireshare.WarnExpiresSoon:
		_, detail := w.ExpiryText()
		return detail
	case wireshare.WarnNotYetValid:
		return fmt.Sprintf("%s is not valid until %s. Check this host's clock.", w.Fingerprint, date)
	case wireshare.WarnPreviousUnchecked: // the adopt playbook recognizes this warning by its link
		return "The adoption includes the previous authority " + w.Fingerprint + ", which this host did not hold " +
			"and which no pin covers. Unless you rotated from that authority and have not yet retired it, " +
			"repair the authority before billet starts or restarts. Repairing only the store leaves the previous " +
			"authority on this host, and no later run repeats this warning. Steps: " + situation.Repair.String()
	case wireshare.WarnLeftovers:
		return "Leftover files may hold private keys. Check each before removing it: " + names
	case wireshare.WarnCopySkipped:
		return "A copy was not searched: " + w.Other
	case wireshare.WarnCertificateKept:
		return certificateKeptText(w)
	case wireshare.WarnStateDirOfRoot:
		return names + " belongs to root. If billet runs as the user billet, and only billet uses that " +
			"directory, run:" + w.Command(stateDir)
	case wireshare.WarnStateDirUnrelated:
		return w.UnrelatedDirectoryText()
	case wireshare.WarnStoreExposed:
		return "Other users can access the private keys in the store. " + safefile.BeforeChmod + w.Command(stateDir)
	case wireshare.WarnStandingConsent:
		return "The consent names " + w.Fingerprint + ", which is in use. Remove the flag, or a later " +
			"run may replace that authority."
	}
	return ""
}
