package replication

import (
	"slices"
	"sort"

	"github.com/hashicorp/raft"
)

// Committed entries are trimmed, and a node that returns later must still be compared with them. So
// each node records how its last terms began. That is enough, because logs can only part where a
// term begins in one of them.

// termStart is the first committed entry of a term that this node has had.
type termStart struct {
	entryID
	Before uint64 `json:"b,omitempty"` // the term of the previous entry; 0: unknown, and the term may begin earlier
	Digest uint32 `json:"d,omitempty"` // of the term's first command; 0: unknown
}

const (
	termsMax = 32

	// firstCommandWithin limits the search. A leader's first entries are the same in every log.
	firstCommandWithin = 16
)

var nameTerms = []byte("FirnTerms")

// excludes reports whether a log with this start cannot have an entry.
func (s termStart) excludes(e entryID) bool {
	return s.entryID.excludes(e) || s.Before != 0 && entryID{s.Index - 1, s.Before}.excludes(e)
}

// differs reports whether two leaders have begun the same term.
func (s termStart) differs(other termStart) bool {
	if s.Term != other.Term || s.Before == 0 || other.Before == 0 {
		return false
	}
	bothKnown := s.Digest != 0 && other.Digest != 0
	return s.Index != other.Index || s.Before != other.Before || bothKnown && s.Digest != other.Digest
}

func lastOf(terms []termStart) termStart {
	if len(terms) == 0 {
		return termStart{}
	}
	return terms[len(terms)-1]
}

// noteTerms records where new terms begin.
func (c *committed) noteTerms() {
	for {
		terms, newest := c.terms.Load(), c.newest()
		known := lastOf(*terms)
		if known.Before != 0 && known.Digest == 0 {
			if known.Digest = c.firstCommand(known.entryID, newest.Index); known.Digest != 0 {
				c.setTerms(terms, (*terms)[:len(*terms)-1], known)
				continue
			}
		}
		if newest.Term <= known.Term || newest.Index <= known.Index {
			return
		}
		c.setTerms(terms, (*terms)[max(0, len(*terms)+1-termsMax):], c.nextTerm(known.entryID, newest.entryID))
	}
}

// nextTerm finds the first entry after known that has a later term. newest has one.
func (c *committed) nextTerm(known, newest entryID) termStart {
	first := termStart{entryID: newest}
	sort.Search(int(newest.Index-known.Index), func(i int) bool {
		t, ok := c.at(known.Index + 1 + uint64(i))
		isLater := ok && t.Term > known.Term
		if isLater {
			first.entryID = t.entryID
		}
		return isLater
	})
	if previous, ok := c.at(first.Index - 1); ok && previous.Term < first.Term {
		first.Before = previous.Term
	}
	return first
}

// firstCommand returns the digest of a term's first command, or 0.
func (c *committed) firstCommand(start entryID, committed uint64) uint32 {
	for i := start.Index; i <= min(committed, start.Index+firstCommandWithin); i++ {
		e, err := c.log.Entry(i)
		if err != nil || e.Term != start.Term {
			break
		}
		if e.Type == raft.LogCommand {
			return digest(e)
		}
	}
	return 0
}

// adoptTerm completes the last term from this node's leader. A node that was sent an image has
// never had the term's first entries. So it also adds a new term when an image begins to arrive.
func (c *committed) adoptTerm(leaders termStart, withImage bool) {
	terms := c.terms.Load()
	known := lastOf(*terms)
	switch {
	case known.Term == leaders.Term && known.Digest == 0 && leaders.Digest != 0:
		c.setTerms(terms, (*terms)[:len(*terms)-1], leaders)
	case known.Term < leaders.Term && withImage:
		c.setTerms(terms, (*terms)[max(0, len(*terms)+1-termsMax):], leaders)
	}
}

// setTerms replaces the record, unless it has changed since it was read.
func (c *committed) setTerms(read *[]termStart, earlier []termStart, last termStart) {
	next := append(slices.Clone(earlier), last)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.terms.CompareAndSwap(read, &next) {
		c.log.SetLater(nameTerms, encode(next))
	}
}
