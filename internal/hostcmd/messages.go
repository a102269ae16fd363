package hostcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

const (
	remedyEmptyStore = "Check --store and --region. Then run publish on a host that has the " +
		"authority or, for a new deployment, terraform apply."
	remedyUnexpected = "Check --store and --state-dir. After a rotation, run terraform apply and " +
		"pass the new output to --fingerprint."
)

// remedies are for the refusals that need no consent.
var remedies = map[error]string{
	wireshare.ErrNoAuthority:       remedyEmptyStore,
	wireshare.ErrUnexpected:        remedyUnexpected,
	wireshare.ErrNothingToPublish:  "Check --state-dir, or run adopt.",
	wireshare.ErrLocalAhead:        "Run publish on this host to publish the rotation.",
	wireshare.ErrPublishedPresents: "If the previous authority was retired, run publish on this host.",
}

// commandWording adapts the remedies in errors that the commands share with the resource.
var commandWording = strings.NewReplacer("plan again", "run status", "apply there", "run adopt there",
	"apply on the host", "run publish on the host")

// errorText explains a failure, with flags where a refusal's own text has Terraform arguments.
func errorText(err error) string {
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return "timed out (see --timeout): " + commandWording.Replace(err.Error())
	case errors.Is(err, context.Canceled):
		return "interrupted: " + commandWording.Replace(err.Error())
	case !refused:
		return commandWording.Replace(err.Error())
	}
	finding := *refusal
	finding.Consents, finding.Stray = nil, nil
	text := commandWording.Replace(finding.Error())
	if len(refusal.Stray) > 0 {
		text += "\nThe consent that was given names neither side."
	}
	if remedy := remedies[refusal.Err]; remedy != "" {
		text += "\n" + remedy
	}
	for _, consent := range refusal.Consents {
		switch consent.Attribute {
		case wireshare.AllowReplacingLocal:
			text += fmt.Sprintf("\n\nTo move this host's copy aside, run adopt with:\n\n"+
				"    --allow-replacing-local %s", consent.Value)
		case wireshare.AllowReplacingPublished:
			text += fmt.Sprintf("\n\nTo overwrite the published copy, run publish with:\n\n"+
				"    --allow-replacing-published %s", consent.Value)
		}
	}
	return text
}

// warningText returns "" for the warnings that only announce a plan's action.
func warningText(w wireshare.Warning) string {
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
	case wireshare.WarnMisowned:
		return "billet cannot read these paths. Give them to the state directory's owner: " + names
	case wireshare.WarnStateDirOfRoot:
		return names + " belongs to root. If billet runs as another user, chown it recursively."
	case wireshare.WarnStoreExposed:
		return "Other users can access the private keys in " + names + ". Set its mode to 600."
	case wireshare.WarnStandingConsent:
		return "The consent names " + w.Fingerprint + ", which is in use. Remove the flag, or a later " +
			"run may replace that authority."
	}
	return ""
}
