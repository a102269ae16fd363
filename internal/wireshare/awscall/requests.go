package awscall

import "github.com/billetdev/terraform-provider-billet/internal/failure"

// Requests collects what one operation of a store has sent that writes.
type Requests struct{ record failure.Writes }

// Add notes a call on subject that ended with failure, nil for success.
func (r *Requests) Add(call, subject string, failed *Error) {
	state := failure.Written
	if failed != nil {
		state = failed.Sent()
	}
	r.record = append(r.record, failure.Write{What: call + " on " + subject, Outcome: state})
}

// Settle corrects the last request by what a later look has shown.
func (r *Requests) Settle(state failure.Outcome) {
	if len(r.record) > 0 {
		r.record[len(r.record)-1].Outcome = state
	}
}

// Wrap adds the record to err.
func (r *Requests) Wrap(err error) error { return failure.AppendWrites(err, r.record) }

// Record is what was collected so far.
func (r *Requests) Record() failure.Writes { return r.record }
