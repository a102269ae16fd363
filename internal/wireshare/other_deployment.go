package wireshare

import (
	"errors"
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// ErrOtherDeployment says that the caller has the deployment's authority, and that the store holds
// a valid authority of a different deployment. No consent overrides it.
var ErrOtherDeployment = errors.New("the store holds another deployment's authority")

// OtherAuthority identifies an authority of a different deployment. A host may have an ID and no authority.
type OtherAuthority struct {
	Deployment  string `json:"deployment"`
	Fingerprint string `json:"fingerprint"`
}

// otherAuthorityIn returns the zero value unless the document is valid under its own deployment ID,
// because the fields of an invalid document may hold anything.
func otherAuthorityIn(body []byte) OtherAuthority {
	deployment, err := DeploymentOf(body)
	if err != nil {
		return OtherAuthority{}
	}
	doc, err := DecodeDocument(body, deployment)
	if err != nil {
		return OtherAuthority{}
	}
	return OtherAuthority{Deployment: deployment, Fingerprint: doc.Authority.Info().Fingerprint}
}

// refusePublished refuses an unreadable store. Without an accepted or a local authority, another
// deployment's authority suggests a mistyped ID or store, and not an overwrite.
func refusePublished(o Observation, accepted string) (Decision, error) {
	other := o.Published.Other
	if other.Deployment == "" || accepted == "" && o.Local.State != Whole {
		return refuse(o, &Refusal{Err: ErrPublishedUnreadable, Cause: o.Published.Err()})
	}
	return refuse(o, &Refusal{Err: ErrOtherDeployment, Accepted: accepted,
		Detail: fmt.Sprintf("it belongs to %s, not to %s", other.Deployment, o.Deployment)})
}

// otherDeploymentAdvice says what to do if the inputs are right, and the host or the store still belongs to a
// different deployment. It returns "" if neither does.
func (r *Refusal) otherDeploymentAdvice(suspect Suspect, w Wording) string {
	const howToReclaim = `"If another deployment has overwritten the store" in the provider's guide "Stores and KMS keys".`
	switch {
	case r.hostDeployment != "":
		return "Move nothing aside unless no node trusts this host's authority: see " +
			`"If billet started before adopt ran" in the provider's guide "Host commands".`
	case !r.isAny(ErrOtherDeployment, ErrPublishedUnreadable), suspect == NoSuspect, suspect == SuspectID:
		return ""
	case w.Piped:
		return "Pipe in a document of this deployment."
	case suspect == SuspectStoreOrDamage:
		// The other deployment's copy comes first, because the restore displaces that authority.
		return "If it does, someone has overwritten the store. Check that the other deployment has its own copy. " +
			"On that deployment's controller, with the store that it uses, this must list the published " +
			"fingerprint for the host:" +
			paste.Block(paste.Command("terraform-provider-billet", "status", "--deployment", r.storeDeployment,
				"--state-dir", DefaultStateDir, "--store", "OTHER_STORE")) +
			"Then correct the writer, and restore the store: see " + howToReclaim
	}
	const separate = "Leave the published authority in place. If the inputs are right, give each deployment a " +
		"separate store."
	if suspect == SuspectStore { // a host's own authority does not show that the store was ever its own
		return separate + " Only if this store has held this deployment's authority before, see " + howToReclaim
	}
	return separate
}
