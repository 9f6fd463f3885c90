package words

import (
	"slices"
	"sort"
	"strings"
)

// Query is what somebody has typed into a search box. Only one goroutine may use it.
type Query struct {
	// Prefixes must each begin a word of the text. They are sorted, and none begins with another.
	Prefixes []string

	splitter Splitter
	foundIn  []uint64 // for each prefix, the last attempt that has found it
	attempt  uint64
	missing  int
}

// NewQuery takes any text. No character has a special meaning.
func NewQuery(typed []byte) *Query {
	q := &Query{}
	var all []string
	for word := range q.splitter.Words(typed) {
		all = append(all, string(word))
	}
	slices.Sort(all)
	for i, word := range all {
		if implied := i+1 < len(all) && strings.HasPrefix(all[i+1], word); !implied {
			q.Prefixes = append(q.Prefixes, word)
		}
	}
	q.foundIn = make([]uint64, len(q.Prefixes))
	return q
}

// Begin forgets the texts that were added.
func (q *Query) Begin() { q.attempt, q.missing = q.attempt+1, len(q.Prefixes) }

// Add looks for the prefixes in a further text.
func (q *Query) Add(text []byte) {
	if q.Matched() {
		return
	}
	for word := range q.splitter.Words(text) {
		// Only the last prefix that is not after the word can begin it.
		i := sort.Search(len(q.Prefixes), func(i int) bool { return q.Prefixes[i] > string(word) }) - 1
		if i < 0 || q.foundIn[i] == q.attempt || string(word[:min(len(word), len(q.Prefixes[i]))]) != q.Prefixes[i] {
			continue
		}
		q.foundIn[i] = q.attempt
		if q.missing--; q.Matched() {
			return
		}
	}
}

// Matched reports whether the texts since Begin have all prefixes. So it does if there are none.
func (q *Query) Matched() bool { return q.missing == 0 }
