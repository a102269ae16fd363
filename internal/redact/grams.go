package redact

// gram is the hash of an n-gram: a run of n consecutive characters. A gram is never 0. A hash
// collision can cause extra redaction, but cannot hide a match.
type gram uint64

// multiplier is 2^64 divided by the golden ratio, as in Fibonacci hashing. It is odd, so multiplying
// loses no bits, and it spreads similar runs over the high bits, from which slot takes the index.
const multiplier = 0x9e3779b97f4a7c15

// eachGram calls do with every run of the given length, and the offset at which the run ends.
func eachGram(text string, length int, do func(hash gram, end int)) {
	var hash gram
	oldest := gram(1) // the weight of the character that leaves the run
	for i := range len(text) {
		hash = hash*multiplier + gram(text[i]) + 1
		if i < length {
			oldest *= multiplier
		} else {
			hash -= oldest * (gram(text[i-length]) + 1)
		}
		if i+1 >= length {
			do(hash*multiplier|1, i+1)
		}
	}
}

// grams is an open-addressing hash set. Speed matters: each key yields thousands of grams, each
// provider process indexes its keys again, and every gram of every text is looked up. A Go map was
// several times slower at both indexing and searching.
type grams struct {
	slots []gram // the length is a power of two; at most half are used, and 0 marks a free slot
	count int
}

// slot returns the index of the gram, or of the free slot where the gram belongs.
func (g *grams) slot(hash gram) int {
	last := len(g.slots) - 1
	at := int(hash>>32) & last
	for g.slots[at] != 0 && g.slots[at] != hash {
		at = (at + 1) & last
	}
	return at
}

func (g *grams) has(hash gram) bool { return g.count > 0 && g.slots[g.slot(hash)] == hash }

func (g *grams) add(hash gram) {
	if 2*g.count >= len(g.slots) {
		old := g.slots
		g.slots = make([]gram, max(1024, 2*len(old)))
		for _, each := range old {
			if each != 0 {
				g.slots[g.slot(each)] = each
			}
		}
	}
	if at := g.slot(hash); g.slots[at] == 0 {
		g.slots[at] = hash
		g.count++
	}
}
