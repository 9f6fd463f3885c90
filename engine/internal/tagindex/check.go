package tagindex

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Checker compares the index with the events. The two are in different orders, so it
// compares the sums of their postings' hashes. The events do not say how much of a stream's name
// a posting has, so it compares names directly, for a sample of the positions.
type Checker struct {
	// Pending says which events are erased, but not rewritten. Their postings may be those of
	// either version, and are not compared. It may be nil.
	Pending func(firn.Position) bool

	sets []*checkedSet
	buf  []byte

	stride  firn.Position // the multiples of this position are the sample
	streams []string      // by position / stride; "": not known
}

// sampleMax is the most events whose streams a Checker keeps.
const sampleMax = 1 << 18

type checkedSet struct {
	set           *match.Derivation
	stated, found keys.Indexed
	balance       uint64 // what the events give, less what the blocks have
	misnamed      bool   // a posting names another stream than its event's
}

// NewChecker returns a checker for the sets that the rules need.
func NewChecker(db pebbledb.Reader, rules *match.Rules) (*Checker, error) {
	indexed, err := readIndexed(db)
	c, through := new(Checker), firn.Position(0)
	for _, set := range setsOf(rules) {
		c.sets = append(c.sets, &checkedSet{set: set, stated: indexed[setID(set)]})
		through = max(through, indexed[setID(set)].Through)
	}
	c.stride = through/sampleMax + 1
	c.streams = make([]string, through/c.stride+1)
	return c, err
}

// Layer takes the events of the next layer, with a record for each of its positions.
func (c *Checker) Layer(v *layers.View) error {
	last := v.First + firn.Position(len(v.Records)) - 1
	for i := range v.Records {
		if stream := c.sampled(v.First + firn.Position(i)); stream != nil && v.Records[i].Size != layers.WasRemoved {
			*stream = strings.Clone(v.Streams[v.Records[i].Stream])
		}
	}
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
	term, last, _ := keys.ParseTermKey(key)
	if keys.IsLongBlock(term, value) { // in a set that is not old, the balance shows that its postings are missing
		return nil
	}
	block, err := keys.ParsePostings(nil, key, value)
	for _, s := range c.sets {
		if setID(s.set) == term.Set && last <= s.stated.Through {
			s.balance -= c.sum(term, block)
			s.misnamed = s.misnamed || term.IsTag() && slices.ContainsFunc(block, c.misnames)
		}
	}
	return err
}

// sampled returns the place for the stream of a position, or nil if it is not in the sample.
func (c *Checker) sampled(p firn.Position) *string {
	if len(c.streams) == 0 || p%c.stride != 0 || p/c.stride >= firn.Position(len(c.streams)) {
		return nil
	}
	return &c.streams[p/c.stride]
}

func (c *Checker) misnames(p keys.Posting) bool {
	stream := c.sampled(p.Position)
	return stream != nil && *stream != "" && !p.MayBeOf(*stream)
}

// sum leaves out the names, of which a block may have any part.
func (c *Checker) sum(term keys.Term, block []keys.Posting) (sum uint64) {
	for i := range block {
		if c.Pending != nil && c.Pending(block[i].Position) {
			continue
		}
		c.buf = keys.AppendTermKey(c.buf[:0], term, block[i].Position)
		c.buf = binary.BigEndian.AppendUint16(c.buf, keys.ShortType(block[i].Type))
		c.buf = binary.BigEndian.AppendUint64(c.buf, block[i].Revision)
		sum += xxhash.Sum64(c.buf)
	}
	return sum
}

// Result returns what is wrong after all layers and blocks, or nil.
func (c *Checker) Result() error {
	for _, s := range c.sets {
		if s.balance != 0 || s.misnamed || s.found.Through != s.stated.Through || s.found.NewestID > s.stated.NewestID {
			return fmt.Errorf("set %x of the index of types and tags does not agree with the events up to position %d", setID(s.set), s.stated.Through)
		}
	}
	return nil
}
