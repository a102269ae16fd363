package redact

const (
	// stretch is the length, in bytes, from which what a text has in common with a secret is
	// withheld. Five characters of a key of 256 bits help nobody.
	stretch = 6
	// numbers is that length for bytes written as decimal numbers, where six characters are two of
	// them and turn up in any text by chance.
	numbers = 11
)

// gram is a stretch of a text, its bytes packed into a number that is never 0.
type gram uint64

// eachGram calls do with every stretch of the text and where it ends.
func eachGram[T string | []byte](text T, do func(one gram, end int)) {
	const packed, mark = 1<<(8*stretch) - 1, 1 << (8 * stretch)
	var last gram
	for i := range len(text) {
		last = (last<<8 | gram(text[i])) & packed
		if i+1 >= stretch {
			do(last|mark, i+1)
		}
	}
}

// eachList does the same for the stretches that can be of a list of numbers.
func eachList(text string, do func(one gram, end int)) {
	const width = 5 // bits that tell the characters from ' ' to '9' apart
	const packed, mark = 1<<(width*numbers) - 1, 1 << (width * numbers)
	var last gram
	together := 0   // how many of them are in a row, up to here
	folded := false // at the beginning of a line
	for i := range len(text) {
		if text[i] == '\n' || folded && (text[i] == ' ' || text[i] == '\t') {
			folded = true
			continue
		}
		folded = false
		if text[i] < ' ' || text[i] > '9' {
			together = 0
			continue
		}
		last = (last<<width | gram(text[i]-' ')) & packed
		if together++; together >= numbers {
			do(last|mark, i+1)
		}
	}
}

// grams is a set of them. A key has thousands in all its forms, each run learns its keys anew, and
// then every text is searched for each: a map took several times as long for both.
type grams struct {
	slots []gram // a power of two, at most half of them taken; 0 is a free one
	count int
}

// slot is where the gram is, or would be.
func (g *grams) slot(one gram) int {
	last := len(g.slots) - 1
	at := int(one*0x9e3779b97f4a7c15>>32) & last
	for g.slots[at] != 0 && g.slots[at] != one {
		at = (at + 1) & last
	}
	return at
}

func (g *grams) has(one gram) bool { return g.count > 0 && g.slots[g.slot(one)] == one }

func (g *grams) add(one gram) {
	if 2*g.count >= len(g.slots) {
		old := g.slots
		g.slots = make([]gram, max(1024, 2*len(old)))
		for _, each := range old {
			if each != 0 {
				g.slots[g.slot(each)] = each
			}
		}
	}
	if at := g.slot(one); g.slots[at] == 0 {
		g.slots[at] = one
		g.count++
	}
}
