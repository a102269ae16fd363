package lifecycle

import (
	"errors"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

func TestGolden_LifecycleDiagnosticsAreUnchanged(t *testing.T) {
	secret := claims.Claim{Kind: claims.KindGossipKey, DisplayName: "Secret kube-system/antrea-memberlist-keys", AcceptedFingerprint: "SHA256:OLD"}
	authority := claims.Claim{Kind: claims.KindAuthority, SecretOrDeployment: "DEPLOYMENT", DisplayName: "the copy at ssm_parameter /billet",
		AcceptedFingerprint: "SHA256:OLD", RequiredValues: []claims.RequiredValue{{Location: "the authority in /srv/billet", Value: "SHA256:OLD"}}}
	create := claims.Claim{Intent: claims.IntentCreate, SecretOrDeployment: "DEPLOYMENT", PlannedFingerprint: "SHA256:NEW",
		RequiredValues: []claims.RequiredValue{{Location: "the authority in /srv/billet", Value: "SHA256:NEW"}}}
	errs := []error{
		&LocationChangedError{"namespace", "kube-system", "antrea"}, ErrReplacementNeedsRefresh,
		&RetainPolicyNotAppliedError{secret.DisplayName, "namespace"}, &LocationIgnoredError{"The plan received 2 stores"},
		&KeyReplacedError{secret, "SHA256:NEW"}, WouldRegenerateKeyError(secret),
		&claims.ConflictError{Reason: claims.DeletesObjectInUse, First: secret, Second: claims.Claim{Intent: claims.IntentKeep}},
	}
	for reason := claims.DeletesObjectInUse; reason <= claims.MayCreateTwoAuthorities; reason++ {
		errs = append(errs, &claims.ConflictError{Reason: reason, First: authority, Second: create})
	}
	var diags []diag.Diagnostic
	for _, err := range errs {
		golden.CheckShape(t, ErrorDiagnostic(err).Detail())
		diags = append(diags, ErrorDiagnostic(err))
	}
	golden.Check(t, "lifecycle", append(diags, corruptPrivateStateDiagnostic("consents"),
		unsavedPrivateStateDiagnostic("consents", errors.New("json: unsupported value")),
		deletionSkippedWarning(secret.DisplayName, usedByOtherResource), otherKeyAdoptedWarning(secret, "SHA256:NEW"),
		AssumedLocationWarning(secret.DisplayName, "namespace"), ChecksDeferredWarning("namespace")))
}
