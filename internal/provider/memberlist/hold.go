package memberlist

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// watchAndRestoreSecret watches the Secret for hold_for, and restores the keys if they are pruned.
// It returns the UID of the last Secret that it recreated, or "". The apply has already succeeded,
// so nothing here is an error, not even an interrupt.
func watchAndRestoreSecret(
	ctx context.Context, provisioner *keys.Provisioner, ensured keys.Result, inst instance,
) (ktypes.UID, diag.Diagnostics) {
	length := parseHoldFor(inst.plan.HoldFor)
	if length == 0 {
		return "", nil
	}
	var mu sync.Mutex // the watch reports from its own goroutine, even after Run has returned
	var recreated ktypes.UID
	var warnings diag.Diagnostics
	ctx, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	report := func(err error) {
		mu.Lock()
		defer mu.Unlock()
		if restored, ok := errors.AsType[*keys.RestoredError](err); ok && restored.Deleted {
			recreated = restored.UID
		}
		warnings.Append(eventDuringHoldWarning(inst.messageContext(), err)) // Append drops repetitions
	}
	provisioner.Run(ctx, ensured, keys.RunOptions{Report: report, FieldManager: setting.Product})
	mu.Lock()
	defer mu.Unlock()
	return recreated, slices.Clone(warnings)
}

// eventDuringHoldWarning reports an event during hold_for. Apply has succeeded by then, so it never
// fails.
func eventDuringHoldWarning(msgCtx messageContext, err error) diag.Diagnostic {
	if restored, ok := errors.AsType[*keys.RestoredError](err); ok {
		writer := ""
		if restored.By == "" {
			writer = " The Secret's managedFields do not tell who removed the keys."
		}
		return warningAt("hold_for", "Secret was restored during hold_for",
			"During apply, %s.%s\n\nThe keys may be removed again after apply. If a GitOps tool "+
				"prunes the Secret, exempt it through annotations.", restored, writer)
	}
	if request, ok := errors.AsType[*kube.RequestError](err); ok && apierrors.IsForbidden(err) {
		return warningAt("hold_for", "Secret could not be watched",
			"The keys of %s were applied, but hold_for has no effect: the %s request as %s was "+
				"refused.%s\n\nCause: %s", msgCtx, request.Verb, request.Identity,
			requestRemedy(err, request, "Grant this role:"+request.RoleManifest(msgCtx.requiredVerbs...)),
			request)
	}
	return warningAt("hold_for", "Error during hold_for",
		"The keys of %s were applied before the error. Plan again to check them.\n\nCause: %s",
		msgCtx, err)
}
