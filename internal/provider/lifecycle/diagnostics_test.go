package lifecycle

import (
	"errors"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

func TestGolden_LifecycleDiagnosticsAreUnchanged(t *testing.T) {
	secret := claims.Claim{Kind: claims.GossipKey, DisplayName: "Secret kube-system/antrea-memberlist-keys", AcceptedFingerprint: "SHA256:OLD"}
	authority := claims.Claim{Kind: claims.Authority, Name: "DEPLOYMENT", DisplayName: "the copy at ssm_parameter /billet",
		AcceptedFingerprint: "SHA256:OLD", Contents: []claims.PlannedContent{{Location: "the authority in /srv/billet", Value: "SHA256:OLD"}}}
	create := claims.Claim{Intent: claims.Create, Name: "DEPLOYMENT", PlannedFingerprint: "SHA256:NEW",
		Contents: []claims.PlannedContent{{Location: "the authority in /srv/billet", Value: "SHA256:NEW"}}}
	errs := []error{
		&ObjectChangedError{"namespace", "kube-system", "antrea"}, ErrReplacementNeedsRefresh,
		&RetainPolicyNotAppliedError{secret.DisplayName, "namespace"}, &IgnoreChangesError{"The plan received 2 stores"},
		&KeyReplacedError{secret, "SHA256:NEW"}, MissingKeyError(secret),
		&claims.ConflictError{Reason: claims.DeletesObjectInUse, First: secret, Second: claims.Claim{Intent: claims.Keep}},
	}
	for reason := claims.DeletesObjectInUse; reason <= claims.MayCreateTwoAuthorities; reason++ {
		errs = append(errs, &claims.ConflictError{Reason: reason, First: authority, Second: create})
	}
	var diags []diag.Diagnostic
	for _, err := range errs {
		golden.CheckShape(t, Diagnostic(err).Detail())
		diags = append(diags, Diagnostic(err))
	}
	golden.Check(t, "lifecycle", append(diags, corruptPrivateStateError("consents"),
		unsavedPrivateStateError("consents", errors.New("json: unsupported value")),
		deletionSkippedWarning(secret.DisplayName, usedByOtherResource), otherKeyAdoptedWarning(secret, "SHA256:NEW"),
		UnknownObjectWarning(secret.DisplayName, "namespace"), ChecksDeferredWarning("namespace")))
}
