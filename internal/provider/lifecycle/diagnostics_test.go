package lifecycle

import (
	"errors"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

func TestGolden_LifecycleDiagnosticsAreUnchanged(t *testing.T) {
	secret := claims.Claim{Kind: claims.GossipKey, Label: "Secret kube-system/antrea-memberlist-keys", Accepted: "SHA256:OLD"}
	authority := claims.Claim{Kind: claims.Authority, Name: "DEPLOYMENT", Label: "the copy at ssm_parameter /billet",
		Accepted: "SHA256:OLD", Contents: []claims.Content{{Location: "the authority in /srv/billet", Value: "SHA256:OLD"}}}
	create := claims.Claim{Intent: claims.Create, Name: "DEPLOYMENT", Planned: "SHA256:NEW",
		Contents: []claims.Content{{Location: "the authority in /srv/billet", Value: "SHA256:NEW"}}}
	errs := []error{
		&ChangedError{"namespace", "kube-system", "antrea"}, ErrReplacementUnread,
		&RetainsTooLateError{secret.Label, "namespace"}, &IgnoredError{"The plan received 2 stores"},
		&SuccessorError{secret, "SHA256:NEW"}, MissingKey(secret),
		&claims.ConflictError{Reason: claims.DeletesKept, First: secret, Second: claims.Claim{Intent: claims.Keep}},
	}
	for reason := claims.DeletesKept; reason <= claims.TwoAuthorities; reason++ {
		errs = append(errs, &claims.ConflictError{Reason: reason, First: authority, Second: create})
	}
	var diags []diag.Diagnostic
	for _, err := range errs {
		golden.CheckShape(t, Diagnostic(err).Detail())
		diags = append(diags, Diagnostic(err))
	}
	golden.Check(t, "lifecycle", append(diags, corruptPrivateState("consents"),
		unsavedPrivateState("consents", errors.New("json: unsupported value")),
		deletionSkipped(secret.Label, usedByOther), successorAdoptedOtherKey(secret, "SHA256:NEW"),
		IdentityUnknown(secret.Label, "namespace"), ChecksDeferred("namespace")))
}
