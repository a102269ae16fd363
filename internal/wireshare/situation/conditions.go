package situation

import "slices"

// phrase has a form for one authority, and a form for the two authorities of an overlap.
type phrase struct{ steady, rotating string }

var (
	hostsAuthority     = phrase{"this host's authority", "either of this host's authorities"}
	publishedAuthority = phrase{"the published authority", "either published authority"}
	lastPublished      = phrase{"the last published authority", "the last published or last previous authority"}
)

func (h holding) pick(p phrase) string {
	if h.previous == "" {
		return p.steady
	}
	return p.rotating
}

// nodesUseClause returns the condition under which kept may replace the other holdings. name is how
// the message refers to kept.
func (i incident) nodesUseClause(kept holding, name phrase) string {
	if i.holdings().splitsRotation(kept) {
		return i.everyNodeUsesClause(kept, name)
	}
	return "the nodes have certificates from " + kept.pick(name) + i.notLeakedClause(kept)
}

func (i incident) everyNodeUsesClause(kept holding, name phrase) string {
	return "every node's certificate is from " + kept.pick(name) + i.notLeakedClause(kept)
}

func (i incident) notLeakedClause(kept holding) string {
	if slices.ContainsFunc(i.retired(), kept.has) {
		return ", and the retired authority has not leaked"
	}
	return ""
}

// previousChangeClause is the condition for keeping one of two certificates of the same key, because the
// previous authority comes and goes with the certificate.
func (i incident) previousChangeClause(kept holding) string {
	switch {
	case i.LocalPrevious == i.PublishedPrevious:
		return ""
	case kept.previous == "":
		return ", if no node still uses the retired authority"
	default:
		return ", if the retired authority has not leaked"
	}
}
