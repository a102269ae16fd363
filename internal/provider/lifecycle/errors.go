package lifecycle

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// ErrReplacementNeedsRefresh refuses a replacement with an unknown ID in a plan without a refresh.
// If the accepted key is missing, a create that runs first would generate a new key.
var ErrReplacementNeedsRefresh = errors.New("a replacement with an unknown ID requires a refresh")

// LocationChangedError reports a replacement that appears during apply or in a plan without a
// refresh.
type LocationChangedError struct{ Argument, From, To string }

func (e *LocationChangedError) Error() string {
	return fmt.Sprintf("%s changed from %s to %s", e.Argument, e.From, e.To)
}

// RetainPolicyNotAppliedError reports a replacement that also changes deletion_policy to retain.
// Terraform destroys an instance under the policy in state.
type RetainPolicyNotAppliedError struct{ DisplayName, Argument string }

func (e *RetainPolicyNotAppliedError) Error() string {
	return "the replacement would delete " + e.DisplayName
}

// LocationIgnoredError reports that ignore_changes hides an argument that selects the remote
// object.
type LocationIgnoredError struct{ Finding string }

func (e *LocationIgnoredError) Error() string { return e.Finding }

// KeyReplacedError reports that a create has already put a different key in the accepted key's
// place.
type KeyReplacedError struct {
	OldInstance    claims.Claim
	NewFingerprint string
}

func (e *KeyReplacedError) Error() string {
	return e.NewFingerprint + " replaced " + e.OldInstance.AcceptedFingerprint
}

// WouldRegenerateKeyError refuses to destroy an instance whose key is missing, because a create
// would then generate a new key in its place.
func WouldRegenerateKeyError(claim claims.Claim) error {
	return &claims.ConflictError{Reason: claims.RegeneratesAcceptedKey, First: claim}
}

// CheckWorkspaceAdvice opens the advice if the state and the configuration name different objects.
const CheckWorkspaceAdvice = "Is this the right workspace, with the right variables?"

// SharedClusterAddressAdvice is the remedy for two Secrets that count as one Secret, because an
// access proxy serves both clusters at one address and chooses between them by the credential.
const SharedClusterAddressAdvice = "If these are two clusters behind one address, set " +
	"allowed_cluster_uids in each resource's kubernetes argument to the UID of its own cluster."

const (
	movedBlockGuideSection      advice.Section = "renames.md#add-a-moved-block"
	applyInTwoStepsGuideSection advice.Section = "renames.md#apply-in-two-steps"
	sharedObjectGuideSection    advice.Section = "renames.md#two-resources-for-one-object"
	planAgainGuideSection       advice.Section = "renames.md#plan-again"
	repairStateGuideSection     advice.Section = "renames.md#repair-the-state"
)

// ErrorDiagnostic explains an error of this package or of package claims. It returns nil for
// others.
func ErrorDiagnostic(err error) diag.Diagnostic {
	if e, ok := errors.AsType[*claims.ConflictError](err); ok {
		return conflictDiagnostic(e)
	}
	if e, ok := errors.AsType[*LocationChangedError](err); ok {
		return refusalDiagnostic("Replacement requires a refreshed plan", planAgainGuideSection,
			"The "+e.Error()+", so the resource would manage a different object.",
			"Run terraform plan again, without -refresh=false or -minimal-refresh.", "")
	}
	if errors.Is(err, ErrReplacementNeedsRefresh) {
		return refusalDiagnostic("Replacement requires a refreshed plan", planAgainGuideSection,
			"The replacement's object is unknown until apply, and this plan has not checked that the "+
				"accepted key still exists.",
			"Run terraform plan again, without -refresh=false or -minimal-refresh.", "")
	}
	if e, ok := errors.AsType[*RetainPolicyNotAppliedError](err); ok {
		return refusalDiagnostic("New deletion_policy is not applied yet", applyInTwoStepsGuideSection,
			"This replacement would delete "+e.DisplayName+
				", because a destroy uses the deletion_policy in state.",
			CheckWorkspaceAdvice,
			`If this change is intended, first apply deletion_policy = "retain" alone, with the old `+
				e.Argument+".")
	}
	if e, ok := errors.AsType[*LocationIgnoredError](err); ok {
		return refusalDiagnostic("ignore_changes hides a required argument", planAgainGuideSection,
			e.Finding+".",
			"Remove the arguments that select the object from lifecycle ignore_changes.", "")
	}
	if e, ok := errors.AsType[*KeyReplacedError](err); ok {
		return report.Refusal("Accepted key was replaced during apply", advice.Message{
			Finding: fmt.Sprintf("The accepted %s for %s was %s. Terraform created the new resource "+
				"before it destroyed the old resource, and the new resource uses %s.",
				e.OldInstance.Kind, e.OldInstance.DisplayName, e.OldInstance.AcceptedFingerprint,
				e.NewFingerprint),
			First:  advice.Option{Text: "If you have a backup, restore it before anything restarts."},
			Second: advice.Option{Text: "Otherwise apply again to remove the old resource from state."},
			Section: map[claims.KeyKind]advice.Section{
				claims.KindGossipKey: "key-repair.md#if-someone-overwrote-the-key",
				claims.KindAuthority: "ca-repair.md#repair-the-authority",
			}[e.OldInstance.Kind],
		})
	}
	return nil
}

func conflictDiagnostic(e *claims.ConflictError) diag.Diagnostic {
	const ifRenamed = "If the resource was renamed, add a moved block."
	const ifTainted = "If the resource is tainted, run terraform untaint."
	first, second := e.First, e.Second
	switch e.Reason {
	case claims.DeletesObjectInUse:
		const summary = "Plan deletes an object that is still in use"
		finding := "Destroying one resource deletes " + first.DisplayName +
			", which a second resource keeps or adopts."
		if second.Intent == claims.IntentKeep {
			return refusalDiagnostic(summary, movedBlockGuideSection, finding,
				"If count indexes have shifted, use for_each with moved blocks.",
				"If the state holds the object twice, remove the old instance with terraform state rm, "+
					"which deletes nothing.")
		}
		return refusalDiagnostic(summary, movedBlockGuideSection, finding, ifRenamed, ifTainted)
	case claims.RegeneratesAcceptedKey:
		return report.Refusal("Key in state would be regenerated", advice.Message{
			Finding: fmt.Sprintf("The state has accepted %s %s for %s. A new or replaced resource does "+
				"not find that %[1]s and would generate a new %[1]s. Nothing was written.",
				first.Kind, first.AcceptedFingerprint, first.DisplayName),
			First: advice.Option{Text: "If the resource is tainted, run this with its address:",
				Line: "terraform untaint 'ADDRESS'"},
			Second: advice.Option{Text: ifRenamed},
			More:   "Then plan again, without -replace. Other cases", Section: movedBlockGuideSection,
		})
	case claims.ChangesAuthorityWithoutConsent:
		return refusalDiagnostic("New resource would use a different authority", movedBlockGuideSection,
			fmt.Sprintf("This run removes a resource that accepted %s for %s, and adds a resource that "+
				"would use %s without consent.", first.AcceptedFingerprint, first.DisplayName,
				second.PlannedFingerprint),
			CheckWorkspaceAdvice+" "+ifRenamed, ifTainted)
	case claims.MayBeRenamedResource:
		return refusalDiagnostic("New resource may be a renamed resource", movedBlockGuideSection,
			"This run removes the resource for "+first.DisplayName+", and adds a resource that cannot be "+
				"checked until apply.", ifRenamed, ifTainted)
	case claims.MayDeleteObjectInUse:
		return refusalDiagnostic("Plan may delete an object that is still in use", movedBlockGuideSection,
			"This run deletes "+first.DisplayName+", and adds a resource whose object is unknown "+
				"until apply and may be the same.", ifRenamed, ifTainted)
	case claims.MayRegenerateAcceptedKey:
		return refusalDiagnostic("Key in state may be regenerated", movedBlockGuideSection,
			fmt.Sprintf("This run removes the resource for %s, whose accepted %s %s is missing. A new "+
				"resource may manage the same object and generate a new %[2]s.",
				first.DisplayName, first.Kind, first.AcceptedFingerprint), ifRenamed, ifTainted)
	case claims.RequireDifferentValues:
		const summary = "Two resources plan different contents"
		a, b, _ := claims.FindDifferingValues(&first, &second)
		finding := fmt.Sprintf("Two resources disagree about %s: %s and %s.",
			a.Location, a.Value, b.Value)
		switch {
		case first.SecretOrDeployment != second.SecretOrDeployment:
			return refusalDiagnostic(summary, sharedObjectGuideSection, finding,
				"Give each deployment its own store and state directory.", "")
		case first.Kind == claims.KindAuthority:
			return refusalDiagnostic(summary, sharedObjectGuideSection, finding,
				"Find out which authority signed the nodes' "+
					"certificates, and apply that resource first with -target.", "")
		}
		return refusalDiagnostic(summary, sharedObjectGuideSection, finding, SharedClusterAddressAdvice,
			"Otherwise remove only the instance with the wrong key.")
	}
	return refusalDiagnostic("Plan may create two authorities for one deployment",
		sharedObjectGuideSection,
		fmt.Sprintf("One resource of deployment %s uses %s, and a new resource may mint a second "+
			"authority.", first.SecretOrDeployment,
			cmp.Or(first.PlannedFingerprint, first.AcceptedFingerprint, "a new authority")),
		"If these are two environments, give the new environment its own deployment ID.",
		"Otherwise give both resources the same store, and set mint_if_absent = false and depends_on "+
			"on the resource that has no authority.")
}

func corruptPrivateStateDiagnostic(key string) diag.Diagnostic {
	return refusalDiagnostic("Private state cannot be decoded", repairStateGuideSection,
		fmt.Sprintf("The private state entry %q of this resource is damaged.", key),
		"Restore an earlier state, or run terraform state rm for this instance and import it again.", "")
}

// refusalDiagnostic is for a run that wrote nothing, and for options that have no line to paste.
func refusalDiagnostic(
	summary string, steps advice.Section, finding, first, second string,
) diag.Diagnostic {
	return report.Refusal(summary, advice.Message{Finding: finding + " " + failure.NothingWritten,
		First: advice.Option{Text: first}, Second: advice.Option{Text: second}, Section: steps})
}
