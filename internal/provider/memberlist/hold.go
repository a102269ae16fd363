package memberlist

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/path"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/billetdev/terraform-provider-billet/internal/connect/cluster"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// holdReports are what a Provisioner has to say while it holds the Secret, each thing once.
type holdReports struct {
	mu   sync.Mutex
	errs []error
	seen map[string]bool
	// uid is that of the last Secret that was made anew, or "".
	uid string
}

func (r *holdReports) add(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.seen == nil {
		r.seen = map[string]bool{}
	}
	var restored *keys.RestoredError
	if errors.As(err, &restored) && restored.Deleted {
		r.uid = string(restored.UID) // also where it was told of another one in the same words
	}
	if text := err.Error(); !r.seen[text] {
		r.seen[text] = true
		r.errs = append(r.errs, err)
	}
}

// hold watches the Secret for the duration and puts the same keys back where they are pruned. The
// keys are ensured by then, so that nothing here is an error, not even an interrupt. It returns the
// UID of the last Secret that was made anew, or "".
func hold(
	ctx context.Context, provisioner *keys.Provisioner, duration types.String, reports *holdReports,
) string {
	length := holds(duration)
	if length == 0 {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	provisioner.Run(ctx)
	reports.mu.Lock()
	defer reports.mu.Unlock()
	return reports.uid
}

func (r *holdReports) warnings(a subject) diag.Diagnostics {
	r.mu.Lock()
	defer r.mu.Unlock()
	var diags diag.Diagnostics
	for _, err := range r.errs {
		diags.Append(heldWarning(a, err))
	}
	return diags
}

// heldWarning is for what happened while apply held the Secret. The keys are in place, or were when
// apply ensured them, so that it is never an error.
func heldWarning(a subject, err error) diag.Diagnostic {
	where := a.where()
	at := path.Root("hold_for")
	var restored *keys.RestoredError
	var request *cluster.RequestError
	switch {
	case errors.As(err, &restored):
		who := "The Secret's managedFields do not tell who did it."
		if restored.By != "" {
			who = fmt.Sprintf("The last to change it was the field manager %q.", restored.By)
		}
		return diag.NewAttributeWarningDiagnostic(at, "The Secret was put back while apply held it",
			fmt.Sprintf(
				"%s. %s Whatever did it will do it again when apply holds the Secret no longer. Keep it from "+
					"doing so, as with an annotation that a GitOps tool takes for \"do not prune\".", restored,
				who))
	case errors.As(err, &request) && apierrors.IsForbidden(err):
		return diag.NewAttributeWarningDiagnostic(at, "The Secret could not be watched", fmt.Sprintf(
			"The keys of the Secret %s are ensured, but hold_for has no effect: %s was denied to %s. This "+
				"grants it:\n\n%s\nOriginal error: %s",
			where, request.Verb, request.Identity, request.Role(a.needs...), request))
	}
	return diag.NewAttributeWarningDiagnostic(at, "Holding the Secret met an error", fmt.Sprintf(
		"The keys of the Secret %s were ensured before. Original error: %s", where, err))
}
