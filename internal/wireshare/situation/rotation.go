package situation

import (
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// holding is what one place holds: the host, the store, or the expectation of a run. A holding's
// authority includes its previous authority.
type holding struct {
	current, previous string
	// predecessor is the authority that current has replaced, if known. It outlasts the retirement.
	predecessor string
}

func holdingOf(info wirecert.Info) holding {
	return holding{info.Fingerprint, info.PreviousFingerprint, wireshare.Predecessor(info)}
}

func (h holding) has(authority string) bool {
	return authority != "" && (authority == h.current || authority == h.previous)
}

// continues reports whether h has the authority, or has replaced it.
func (h holding) continues(authority string) bool {
	return h.has(authority) || authority != "" && authority == h.predecessor
}

func (h holding) isRelatedTo(other holding) bool {
	return h.continues(other.current) || h.continues(other.previous) || h.continues(other.predecessor)
}

// drops reports whether putting h in the place of other would lose an authority.
func (h holding) drops(other holding) bool {
	lacks := func(authority string) bool { return authority != "" && !h.has(authority) }
	return lacks(other.current) || lacks(other.previous)
}

// holdings is everything that a run knows of the deployment's rotations.
type holdings struct{ host, store, expected, earlier holding }

func (i incident) holdings() holdings {
	known := holdings{
		host: holdingOf(i.host.Info), store: holdingOf(i.store.Info), earlier: holdingOf(i.Observed.Earlier),
		expected: holdingOf(wirecert.Info{Fingerprint: i.run.Expected,
			PreviousFingerprint: i.run.ExpectedPrevious, Replaces: i.run.ExpectedReplaces}),
	}
	// In billet v0.3.24, a certificate names no predecessor, but a different place may still have the overlap.
	for _, h := range []*holding{&known.host, &known.store, &known.expected, &known.earlier} {
		for _, other := range known.all() {
			if h.current == other.current && h.predecessor == "" {
				h.predecessor = other.predecessor
			}
		}
	}
	return known
}

func (known holdings) all() []holding {
	return []holding{known.host, known.store, known.expected, known.earlier}
}

// knows reports whether any place holds or expects the authority.
func (known holdings) knows(authority string) bool {
	return slices.ContainsFunc(known.all(), func(h holding) bool { return h.has(authority) })
}

// splitsRotation reports whether keeping one holding gives up an authority of the same rotation. A few
// nodes cannot settle that choice, because the nodes renew over months.
func (known holdings) splitsRotation(kept holding) bool {
	return slices.ContainsFunc(known.all(), func(other holding) bool {
		links := func(h holding) bool { return h.isRelatedTo(kept) && h.isRelatedTo(other) }
		return kept.drops(other) && slices.ContainsFunc(known.all(), links)
	})
}

// retired returns the authorities that one place has retired, and that a different place still has.
func (i incident) retired() (found []string) {
	known := i.holdings()
	witnesses := []holding{known.host, known.store, known.earlier}
	if i.run.Spelling == Terraform { // --fingerprint does not say whether the overlap has ended
		witnesses = append(witnesses, known.expected)
	}
	for _, successor := range known.all() {
		old := successor.predecessor
		stillHas := func(h holding) bool { return h.has(old) }
		hasRetired := func(h holding) bool {
			return h.current == successor.current && h.previous == "" || h.predecessor == successor.current
		}
		if slices.ContainsFunc(known.all(), stillHas) && slices.ContainsFunc(witnesses, hasRetired) &&
			!slices.Contains(found, old) {
			found = append(found, old)
		}
	}
	return found
}
