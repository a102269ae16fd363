package acctest

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// prefixLength is the length of the shortest pattern.
const prefixLength = 8

// patternSet searches a text for thousands of patterns in one pass.
type patternSet struct {
	// byPrefix holds the patterns under the hash of their first bytes.
	byPrefix [1 << 16][][]byte
}

// hashPrefix is Fibonacci hashing. A map would be several times slower, for each byte of a trace log.
func hashPrefix(text []byte) uint16 {
	return uint16(binary.LittleEndian.Uint64(text) * 0x9e3779b97f4a7c15 >> 48)
}

func (s *patternSet) add(patterns [][]byte) {
	for _, pattern := range patterns {
		hash := hashPrefix(pattern)
		// The encodings of overlapping pieces often coincide, and each copy would slow the search.
		covers := func(known []byte) bool { return bytes.HasPrefix(pattern, known) }
		if !slices.ContainsFunc(s.byPrefix[hash], covers) {
			s.byPrefix[hash] = append(s.byPrefix[hash], pattern)
		}
	}
}

func (s *patternSet) foundIn(text []byte) bool {
	for ; len(text) >= prefixLength; text = text[1:] {
		for _, pattern := range s.byPrefix[hashPrefix(text)] {
			if bytes.HasPrefix(text, pattern) {
				return true
			}
		}
	}
	return false
}
