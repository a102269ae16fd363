package keys

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

const (
	// lookAfterDeadline is how long a look for a write in doubt may take when the caller's time is over:
	// what was made and is not known would be adopted, or made again.
	lookAfterDeadline = 5 * time.Second
	// lookAfterCancel is the same after an interrupt. Nobody should have to press twice.
	lookAfterCancel = 2 * time.Second
)

// requests are what one call has sent that writes.
type requests struct {
	record failure.Writes
	doubts []doubt
	// lost is the failure of the last request, and again says that what it left is to be decided on.
	lost  error
	again bool
	// refused is the last request that was refused for coming too late, and made the fingerprint of a key
	// that this call has generated.
	refused doubt
	made    string
}

// doubt is a request whose outcome is not known: what it leaves behind if it was carried out.
type doubt struct {
	request int // its place in the record
	uid     types.UID
	keys    []string // nil for a change of the metadata alone
	action  Action
	made    Made
	// answer is the Secret in an answer that was not believed.
	answer *corev1.Secret
}

// note records a request with what became of it, and says what to do after a failure.
func (r *requests) note(what string, d doubt, failed error, name string) {
	state := outcomeOf(failed)
	if state == failure.NotSent {
		return // it never left, as after a guard said no
	}
	d.request = len(r.record)
	r.record = append(r.record, failure.Write{What: what, Outcome: state})
	switch state {
	case failure.Written:
		r.supersede()
	case failure.Unknown:
		r.doubts = append(r.doubts, d)
		r.again = true
	default:
		r.again, r.refused = isLostRace(failed, name), d
	}
}

// supersede is for a write that is known to be there: no earlier one of the same call can be carried
// out after it, for it would meet another resourceVersion.
func (r *requests) supersede() {
	for _, d := range r.doubts {
		if r.record[d.request].Outcome == failure.Unknown {
			r.record[d.request].Outcome = failure.Refused
		}
	}
	r.doubts = nil
}

func (r *requests) doubted() bool { return len(r.doubts) > 0 }

// settle looks through the doubts, the latest first, for one that the Secret shows. One whose answer is
// what is stored was carried out, even though it does not show: it stays, and is known to be written.
func (r *requests) settle(secret *corev1.Secret, shown func(doubt) bool) (doubt, bool) {
	for i := len(r.doubts) - 1; i >= 0; i-- {
		d := r.doubts[i]
		if shown(d) {
			r.record[d.request].Outcome = failure.Written
			r.supersede()
			return d, true
		}
		if secret != nil && d.answer != nil && d.answer.UID != "" && d.answer.UID == secret.UID &&
			d.answer.ResourceVersion == secret.ResourceVersion {
			r.record[d.request].Outcome = failure.Written
		}
	}
	return doubt{}, false
}

// repeated says that the refused request has met itself: a proxy had sent it before, without waiting for
// the answer. Only a key that nobody else can know shows that.
func (r *requests) repeated(live Live) bool {
	if r.made == "" || !slices.Contains(live.Fingerprints, r.made) ||
		!slices.Equal(live.Fingerprints, r.refused.keys) {
		return false
	}
	r.record[r.refused.request].Outcome = failure.Written
	return true
}

// mayGoOn stops a call whose write is in doubt from sending another one: when its time is over, and
// after an answer of the API server that another attempt would only get again.
func (r *requests) mayGoOn(ctx context.Context) error {
	if !r.doubted() {
		return nil
	}
	if ctx.Err() != nil {
		return r.inDoubt(fmt.Errorf("the write was not visible yet: %w", context.Cause(ctx)))
	}
	var status apierrors.APIStatus
	if errors.As(r.lost, &status) && status.Status().Code >= 500 &&
		!apierrors.IsServerTimeout(r.lost) && !apierrors.IsTimeout(r.lost) {
		return r.lost
	}
	return nil
}

func (r *requests) inDoubt(reread error) error {
	d := r.doubts[len(r.doubts)-1]
	return &InDoubtError{Request: r.record[d.request].What, UID: d.uid, Lost: r.lost, Reread: reread}
}

// madeBefore is what this call had made of the Secret, when something else has changed its keys since.
func (r *requests) madeBefore(live Live) Made {
	for _, d := range r.doubts {
		if d.made == MadeSecret && d.answer != nil && d.answer.UID != "" && d.answer.UID == live.UID {
			return MadeSecret
		}
	}
	return MadeNothing
}

// verificationContext is how long it is looked what became of a request when the call ends.
func verificationContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return wait.GraceContext(ctx, func(ended error) time.Duration {
		if errors.Is(ended, context.DeadlineExceeded) {
			return lookAfterDeadline
		}
		return lookAfterCancel
	})
}
