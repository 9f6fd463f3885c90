package words

import (
	"bytes"
	"slices"
	"sort"
	"strings"
	"unicode"
)

// Query is what somebody has typed into a search box. Only one goroutine may use it.
type Query struct {
	needs    []need
	prefixes []*prefix // of all needs, sorted

	// literal is a search that has only punctuation, which a text must contain as it is. A query has
	// either this or needs.
	literal []byte

	splitter Splitter
	attempt  uint64
	missing  []need // in this attempt; the first is not met
	matched  bool
}

// need is one run of the search, such as node.js. A text meets it with all parts, or with their
// joined form.
type need struct {
	parts  []*prefix
	joined *prefix // nil: there is one part
}

// prefix must begin a term of the text.
type prefix struct {
	text    string
	shorter *prefix // the longest other one with which it begins, or nil
	foundIn uint64  // the last attempt that has found it
}

// NewQuery takes any text. No character is an operator.
func NewQuery(typed []byte) *Query {
	q := &Query{}
	known := map[string]*prefix{}
	prefixFor := func(text []byte) *prefix {
		p := known[string(text)]
		if p == nil {
			p = &prefix{text: string(text)}
			known[p.text], q.prefixes = p, append(q.prefixes, p)
		}
		return p
	}
	typed = q.splitter.simplified(typed)
	for rest := typed; len(rest) > 0; {
		rest = q.splitter.nextRun(rest, true)
		var parts []*prefix
		for _, part := range q.splitter.parts() {
			parts = append(parts, prefixFor(part))
		}
		if len(parts) > 1 && len(q.splitter.run) <= termBytesMax {
			q.needs = append(q.needs, need{parts, prefixFor(q.splitter.run)})
			continue
		}
		for i := range parts {
			q.needs = append(q.needs, need{parts: parts[i : i+1]})
		}
	}
	if q.needs == nil {
		q.literal = bytes.Clone(bytes.TrimFunc(typed, func(r rune) bool { return unicode.IsSpace(r) || r == zeroWidthSpace }))
	}
	slices.SortFunc(q.prefixes, func(a, b *prefix) int { return strings.Compare(a.text, b.text) })
	for i := 1; i < len(q.prefixes); i++ {
		q.prefixes[i].shorter = q.prefixes[i-1].longestIn([]byte(q.prefixes[i].text))
	}
	return q
}

// parts divides the run at its joiners. What is then longer than a term is divided further, into parts
// that overlap by a word.
func (s *Splitter) parts() (all [][]byte) {
	for first := 0; first < len(s.starts); {
		from, next := s.starts[first].offset, first+1
		touchesNext := func() bool { return next < len(s.starts) && !s.starts[next].afterJoiner }
		for touchesNext() && s.wordEnd(next)-from <= termBytesMax {
			next++
		}
		all = append(all, s.run[from:s.wordEnd(next-1)])
		if touchesNext() && next-1 > first {
			next--
		}
		first = next
	}
	return all
}

// longestIn returns the longest that begins a term, among a prefix and its shorter ones; or nil.
func (p *prefix) longestIn(term []byte) *prefix {
	for p != nil && string(term[:min(len(term), len(p.text))]) != p.text {
		p = p.shorter
	}
	return p
}

// IsEmpty reports whether the query matches every text.
func (q *Query) IsEmpty() bool { return len(q.needs) == 0 && len(q.literal) == 0 }

// Lookups returns the ways to use an index, of which there may be none. Each way is some prefixes:
// one of them begins one of the [Splitter.Entries] of the texts that match.
func (q *Query) Lookups() (all [][]string) {
	entry := func(term string) string { return string(entryOf([]byte(term[:min(len(term), entryBytesMax)]))) }
	for _, n := range q.needs {
		for _, part := range n.parts {
			for i, r := range part.text {
				if i > 0 && !isUnspaced(r) {
					continue
				}
				lookup := []string{entry(part.text[i:])}
				if n.joined != nil {
					lookup = append(lookup, entry(n.joined.text))
				}
				all = append(all, lookup)
			}
		}
	}
	return all
}

// Begin forgets the texts that were added.
func (q *Query) Begin() { q.attempt, q.missing, q.matched = q.attempt+1, q.needs, q.IsEmpty() }

// Add searches a further text.
func (q *Query) Add(text []byte) {
	if q.matched {
		return
	}
	text = q.splitter.simplified(text)
	if len(q.literal) > 0 {
		q.matched = bytes.Contains(text, q.literal)
		return
	}
	for _, term := range q.splitter.terms(text) {
		// The last prefix that is not after the term begins with all that begin the term.
		i := sort.Search(len(q.prefixes), func(i int) bool { return q.prefixes[i].text > string(term) }) - 1
		if i < 0 {
			continue
		}
		p := q.prefixes[i].longestIn(term)
		if p == nil || p.foundIn == q.attempt {
			continue
		}
		for ; p != nil; p = p.shorter {
			p.foundIn = q.attempt
		}
		for len(q.missing) > 0 && q.meets(q.missing[0]) {
			q.missing = q.missing[1:]
		}
		if q.matched = len(q.missing) == 0; q.matched {
			return
		}
	}
}

func (q *Query) meets(n need) bool {
	isMissing := func(p *prefix) bool { return p.foundIn != q.attempt }
	return n.joined != nil && !isMissing(n.joined) || !slices.ContainsFunc(n.parts, isMissing)
}

// Matched reports whether the texts since Begin together have all that was typed.
func (q *Query) Matched() bool { return q.matched }
