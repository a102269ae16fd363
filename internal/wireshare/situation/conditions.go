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

// nodesUse is the condition for keeping one holding, whose name is given, in the place of the others.
func (i incident) nodesUse(kept holding, name phrase) string {
	if i.holdings().splitsRotation(kept) {
		return i.everyNodeUses(kept, name)
	}
	return "the nodes have certificates from " + kept.pick(name) + i.andNotLeaked(kept)
}

func (i incident) everyNodeUses(kept holding, name phrase) string {
	return "every node's certificate is from " + kept.pick(name) + i.andNotLeaked(kept)
}

func (i incident) andNotLeaked(kept holding) string {
	if slices.ContainsFunc(i.retired(), kept.has) {
		return ", and the retired authority has not leaked"
	}
	return ""
}

// ifPreviousMayChange is the condition for keeping one of two certificates of the same key, because the
// previous authority comes and goes with the certificate.
func (i incident) ifPreviousMayChange(kept holding) string {
	switch {
	case i.LocalPrevious == i.PublishedPrevious:
		return ""
	case kept.previous == "":
		return ", if no node still uses the retired authority"
	default:
		return ", if the retired authority has not leaked"
	}
}
