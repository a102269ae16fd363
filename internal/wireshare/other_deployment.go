package wireshare

import (
	"errors"
)

// ErrOtherDeployment says that the caller has the deployment's authority, and that the store holds
// a valid authority of a different deployment. Only Restore has a consent that overrides it.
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
	return refuse(o, &Refusal{Err: ErrOtherDeployment, Accepted: accepted})
}
