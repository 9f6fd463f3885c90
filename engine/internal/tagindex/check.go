package tagindex

import (
	"fmt"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/match"
)

// Checker compares the index with the events. The two are in different orders, so it
// compares the sums of their postings' hashes.
type Checker struct {
	// Pending says which events are erased, but not rewritten. Their postings may be those of
	// either version, and are not compared. It may be nil.
	Pending func(firn.Position) bool

	sets []*checkedSet
	buf  []byte
}

type checkedSet struct {
	set           *match.Derivation
	stated, found keys.Indexed
	balance       uint64 // what the events give, less what the blocks have
}

// NewChecker returns a checker for the sets that the rules need.
func NewChecker(db pebble.Reader, rules *match.Rules) (*Checker, error) {
	indexed, err := readIndexed(db)
	c := new(Checker)
	for _, set := range setsOf(rules) {
		c.sets = append(c.sets, &checkedSet{set: set, stated: indexed[setID(set)]})
	}
	return c, err
}

// Layer takes the events of the next layer, with a record for each of its positions.
func (c *Checker) Layer(v *layers.View) error {
	last := v.First + firn.Position(len(v.Records)) - 1
	for _, s := range c.sets {
		if last > s.stated.Through {
			continue
		}
		t := newTable(s.set, v.First)
		for i := range v.Records {
			if r := &v.Records[i]; r.Size != layers.WasRemoved {
				if err := t.add(postingOf(v, r), v.BytesOf(r)); err != nil {
					return err
				}
			}
		}
		s.found = keys.Indexed{Through: last, NewestID: max(s.found.NewestID, t.newestID)}
		for term, block := range t.blocks {
			s.balance += c.sum(term, block)
		}
	}
	return nil
}

// Block takes a t key and its value.
func (c *Checker) Block(key, value []byte) error {
	block, err := keys.ParsePostings(nil, key, value)
	term, last, _ := keys.ParseTermKey(key)
	for _, s := range c.sets {
		if setID(s.set) == term.Set && last <= s.stated.Through {
			s.balance -= c.sum(term, block)
		}
	}
	return err
}

func (c *Checker) sum(term keys.Term, block []keys.Posting) (sum uint64) {
	for i := range block {
		if c.Pending != nil && c.Pending(block[i].Position) {
			continue
		}
		c.buf = keys.AppendPostings(keys.AppendTermKey(c.buf[:0], term, 0), term, block[i:i+1])
		sum += xxhash.Sum64(c.buf)
	}
	return sum
}

// Result returns what is wrong after all layers and blocks, or nil.
func (c *Checker) Result() error {
	for _, s := range c.sets {
		if s.balance != 0 || s.found.Through != s.stated.Through || s.found.NewestID > s.stated.NewestID {
			return fmt.Errorf("set %x of the index of types and tags does not agree with the events up to position %d", setID(s.set), s.stated.Through)
		}
	}
	return nil
}
