package lifecycle

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

// ErrReplacementUnread refuses a replacement with an unknown ID in a plan without a refresh. If
// the accepted key is missing, a create that runs first would generate a new key.
var ErrReplacementUnread = errors.New("a replacement with an unknown ID requires a refresh")

// ChangedError reports a replacement that appears during apply or in a plan without a refresh.
type ChangedError struct{ Argument, From, To string }

func (e *ChangedError) Error() string {
	return fmt.Sprintf("%s changed from %s to %s", e.Argument, e.From, e.To)
}

// RetainsTooLateError reports a replacement that also changes deletion_policy to retain. Terraform
// destroys an instance under the policy in state.
type RetainsTooLateError struct{ Label, Argument string }

func (e *RetainsTooLateError) Error() string { return "the replacement would delete " + e.Label }

// IgnoredError reports that ignore_changes hides an argument that selects the remote object.
type IgnoredError struct{ Finding string }

func (e *IgnoredError) Error() string { return e.Finding }

// SuccessorError reports that a create has already put a different key in the accepted key's place.
type SuccessorError struct {
	Old         claims.Claim
	Fingerprint string
}

func (e *SuccessorError) Error() string { return e.Fingerprint + " replaced " + e.Old.Accepted }

// MissingKey refuses to destroy an instance whose key is missing, because a create would then
// generate a new key in its place.
func MissingKey(claim claims.Claim) error {
	return &claims.ConflictError{Reason: claims.Regenerates, First: claim}
}

// Diagnostic explains an error of this package or of package claims. It returns nil for others.
func Diagnostic(err error) diag.Diagnostic {
	const refreshFirst = "Run terraform plan again, without -refresh=false or -minimal-refresh."
	if e, ok := errors.AsType[*claims.ConflictError](err); ok {
		return conflictDiagnostic(e)
	}
	if e, ok := errors.AsType[*ChangedError](err); ok {
		return refusal("Replacement requires a refreshed plan", "The "+e.Error()+
			", so the resource would manage a different object.", refreshFirst)
	}
	if errors.Is(err, ErrReplacementUnread) {
		return refusal("Replacement requires a refreshed plan", "The replacement's object is unknown "+
			"until apply, and this plan has not checked that the accepted key still exists.", refreshFirst)
	}
	if e, ok := errors.AsType[*RetainsTooLateError](err); ok {
		return refusal("New deletion_policy is not applied yet", fmt.Sprintf("This replacement would "+
			"delete %s, because a destroy uses the deletion_policy in state.", e.Label),
			AskAboutWorkspace+" If this change is intended, first apply "+
				`deletion_policy = "retain" alone, with the old `+e.Argument+".")
	}
	if e, ok := errors.AsType[*IgnoredError](err); ok {
		return refusal("ignore_changes hides a required argument", e.Finding+".",
			"Remove the arguments that select the object from lifecycle ignore_changes.")
	}
	if e, ok := errors.AsType[*SuccessorError](err); ok {
		return diag.NewErrorDiagnostic("Accepted key was replaced during apply", fmt.Sprintf(
			"The accepted %s for %s was %s. Terraform created the new resource before it destroyed the "+
				"old resource, and the new resource uses %s.\n\nIf you have a backup, restore it before "+
				"anything restarts. Otherwise apply again to remove the old resource from state.",
			e.Old.Kind, e.Old.Label, e.Old.Accepted, e.Fingerprint))
	}
	return nil
}

// AskAboutWorkspace opens the advice if the state and the configuration name different objects.
const AskAboutWorkspace = "Is this the right workspace, with the right variables?"

// IfTwoClusters is the remedy for two Secrets that count as one Secret, because an access proxy
// serves both clusters at one address and chooses between them by the credential.
const IfTwoClusters = "If these are two clusters behind one address, set allowed_cluster_uids " +
	"in each resource's kubernetes argument to the UID of its own cluster."

const (
	ifRenamed = "If the resource was renamed, add a moved block. If the resource is tainted, run " +
		"terraform untaint. "
	// Lowering count shifts the indexes, so that a remote object gets the resource address that a
	// different object had.
	ifShifted   = "If count indexes have shifted, use for_each with moved blocks. "
	retainFirst = `apply deletion_policy = "retain" to the old resource first. `
	forgetOld   = "remove the old resource with terraform state rm, which deletes nothing. "
)

func conflictDiagnostic(e *claims.ConflictError) diag.Diagnostic {
	first, second := e.First, e.Second
	ifTwoObjects := IfTwoClusters
	if first.Kind == claims.Authority {
		ifTwoObjects = "If this is a second host of the deployment, give both hosts the same store."
	}
	switch e.Reason {
	case claims.DeletesKept:
		remedy := ifRenamed + "Otherwise " + retainFirst + "If the old resource is deposed, " + forgetOld
		if second.Intent == claims.Keep {
			remedy = ifShifted + "If the state holds the object twice, " + forgetOld
		}
		if first.Kind == claims.GossipKey {
			remedy += ifTwoObjects
		}
		return refusal("Plan deletes an object that is still in use", fmt.Sprintf("Destroying one "+
			"resource deletes %s, which a second resource keeps or adopts.", first.Label), remedy)
	case claims.Regenerates:
		var ifSecondCluster string
		if second.Kind == claims.GossipKey { // MissingKey has no second claim
			ifSecondCluster = IfTwoClusters + "\n\n"
		}
		return refusal("Key in state would be regenerated", fmt.Sprintf("The state has accepted %s %s "+
			"for %s. A new or replaced resource does not find that %[1]s and would generate a new %[1]s.",
			first.Kind, first.Accepted, first.Label),
			"If the resource is tainted, run this with its address:"+
				paste.Block("terraform untaint ADDRESS")+"If the resource was renamed, add a moved block "+
				"instead. Then plan again, without -replace. That plan shows how to recover.\n\n"+
				ifSecondCluster+
				`For a rebuilt cluster, a second cluster or a second host, see "Add a moved block" in the `+
				`provider's guide "Troubleshooting".`)
	case claims.AdoptsDifferent:
		return refusal("New resource would use a different authority", fmt.Sprintf("This run removes "+
			"a resource that accepted %s for %s, and adds a resource that would use %s without consent.",
			first.Accepted, first.Label, second.Planned), AskAboutWorkspace+" "+ifRenamed+"With the "+
			"old store, the next plan then shows how to consent. Only if no node in any environment "+
			"needs the old authority, "+forgetOld)
	case claims.MayBeRenamed:
		return refusal("New resource may be a renamed resource", fmt.Sprintf("This run removes the "+
			"resource for %s, and adds a resource that cannot be checked until apply.", first.Label),
			ifRenamed+"Otherwise "+retainFirst+"Then remove and add the resources in separate runs.")
	case claims.MayDeleteKept:
		return refusal("Plan may delete an object that is still in use", fmt.Sprintf("This run deletes "+
			"%s, and adds a resource whose object is unknown until apply and may be the same.", first.Label),
			ifRenamed+"Otherwise use two runs, or "+retainFirst)
	case claims.MayRegenerate:
		return refusal("Key in state may be regenerated", fmt.Sprintf("This run removes the resource "+
			"for %s, whose accepted %s %s is missing. A new resource may manage the same object and "+
			"generate a new %[2]s.", first.Label, first.Kind, first.Accepted),
			ifRenamed+"If the objects are different, "+forgetOld)
	case claims.DifferentContents:
		a, b, _ := claims.DifferingContents(&first, &second)
		remedy := "Remove the resource with the wrong key. " + ifTwoObjects
		if first.Name != second.Name {
			remedy = "Give each deployment its own store and state directory."
		} else if first.Kind == claims.Authority {
			remedy = "Find out which authority the nodes should trust, and apply that resource first " +
				"with -target. The next plan shows how the other resource follows."
		}
		return refusal("Two resources plan different contents", fmt.Sprintf(
			"Two resources disagree about %s: %s and %s.", a.Location, a.Value, b.Value), remedy)
	}
	return refusal("Plan may create two authorities for one deployment", fmt.Sprintf("One resource "+
		"of deployment %s uses %s, and a new resource may mint a second authority.", first.Name,
		cmp.Or(first.Planned, first.Accepted, "a new authority")), "Give both resources the same store, "+
		"and set mint_if_absent = false and depends_on on the resource that has no authority.")
}

func corruptPrivateState(key string) diag.Diagnostic {
	return refusal("Private state cannot be decoded",
		fmt.Sprintf("The private state entry %q of this resource is damaged.", key),
		"Restore an earlier state, or run terraform state rm and import the resource again.")
}

func refusal(summary, finding, remedy string) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summary,
		finding+" "+failure.NothingWritten+"\n\n"+strings.TrimSpace(remedy))
}
