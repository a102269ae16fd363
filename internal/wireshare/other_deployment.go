package wireshare

import (
	"errors"
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// ErrOtherDeployment says that the caller has the deployment's authority, and that the store holds
// a valid authority of a different deployment. No consent overrides it.
var ErrOtherDeployment = errors.New("the store holds another deployment's authority")

// OtherAuthority identifies a valid authority of a different deployment.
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
	o.Published.Info.Fingerprint = other.Fingerprint
	return refuse(o, &Refusal{Err: ErrOtherDeployment, Accepted: accepted, otherDeployment: other.Deployment,
		Detail: fmt.Sprintf("it belongs to %s, not to %s", other.Deployment, o.Deployment)})
}

// howToReclaimStore begins with the ID, because a host on which billet started too early has an ID and an
// authority of its own. The other deployment's copy comes next, because the restore displaces that authority.
func (r *Refusal) howToReclaimStore(w Wording) string {
	if w.Piped {
		return "Pipe in a document of this deployment."
	}
	return "If the ID or the store is wrong, correct that, and leave the published authority in place. Otherwise " +
		"someone has overwritten the store. First check that the other deployment has its own copy. On that " +
		"deployment's controller, with the store that it uses, this must list the published fingerprint for the host:" +
		paste.Block(paste.Command("terraform-provider-billet", "status", "--deployment", r.otherDeployment,
			"--state-dir", DefaultStateDir, "--store", "OTHER_STORE")) +
		"Then correct the writer, and restore the store: see " +
		`"If another deployment has overwritten the store" in the provider's guide "Stores and KMS keys".`
}
