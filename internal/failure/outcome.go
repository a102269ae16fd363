package failure

// Outcome is what is known of a request that writes. A message may claim that nothing was written
// only where the outcome says so: an operator who believes that after a lost response repeats a
// rotation, or gives a consent, that has already taken effect.
type Outcome int

// The outcomes, from the least to the most consequential. Only Combine relies on the order.
const (
	// NotSent means that no request that writes left this process.
	NotSent Outcome = iota
	// Refused means that the service responded that it did not write.
	Refused
	// Written means that the service confirmed the write, or that a later read showed the write.
	Written
	// Unknown means that no response of the service itself arrived.
	Unknown
)

// MayHaveWritten reports whether the write took effect, or may have.
func (o Outcome) MayHaveWritten() bool { return o == Written || o == Unknown }

// Combine returns the outcome of two attempts together. One unknown attempt makes the whole unknown,
// because "written" or "refused" would read as the whole truth.
func (o Outcome) Combine(other Outcome) Outcome { return max(o, other) }

func (o Outcome) String() string {
	return [...]string{"nothing was sent", "sent and refused", "written", "sent, outcome unknown"}[o]
}
