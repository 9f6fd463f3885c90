package schedules

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/match"
)

// Index finds schedules by their terms, for erasures. It is safe for concurrent use.
//
// It is only in memory, so no file has hashes of erased tags, and it follows the stored writes in the
// order in which they were set. Apply does not know of it: writes change only by an erasure, which
// adds no tag under the rules of its time, and the index starts again when the rules change.
type Index struct {
	bytesMax int // set by NewIndex; a search reads the schedules that do not fit

	mu       sync.Mutex
	rules    *match.Rules
	through  firn.Position // it has the schedules that were set up to here
	blocks   []block
	bytes    int
	namesTag bool // a condition does
}

// block has consecutive schedules.
type block struct {
	set     []firn.Position
	entries []term // sorted; the lowest byte is an index into set
}

const blockSchedules = 1 << 8

// Reading calls a function with a new reader.
type Reading func(func(*Reader) error) error

// NewIndex returns an empty index.
func NewIndex(bytesMax int64) *Index { return &Index{bytesMax: int(bytesMax), rules: new(match.Rules)} }

// Update adds the new schedules. It reports whether any condition may name a tag.
func (x *Index) Update(read Reading, rules func() *match.Rules) (namesTag bool, err error) {
	for more := true; more && err == nil; {
		current := rules()
		err = read(func(r *Reader) (err error) {
			x.mu.Lock()
			defer x.mu.Unlock()
			more, err = x.addPage(r, current)
			namesTag = x.namesTag || x.isFull()
			return err
		})
	}
	return namesTag, err
}

func (x *Index) isFull() bool { return x.bytes >= x.bytesMax }

func (x *Index) isFor(rules *match.Rules) bool {
	return rules == x.rules || len(rules.Derivations)+len(x.rules.Derivations) == 0
}

func (x *Index) addPage(r *Reader, rules *match.Rules) (more bool, err error) {
	if !x.isFor(rules) {
		x.rules, x.through, x.blocks, x.bytes, x.namesTag = rules, 0, nil, 0, false
	}
	if x.isFull() {
		return false, nil
	}
	if len(x.blocks) == 0 || len(x.blocks[len(x.blocks)-1].set) == blockSchedules {
		x.blocks = append(x.blocks, block{})
	}
	b := &x.blocks[len(x.blocks)-1]
	before := b.bytes()
	more, err = r.termsAfter(x.through, blockSchedules-len(b.set), rules, func(t *scheduleTerms) {
		for _, hash := range t.terms {
			b.entries = append(b.entries, hash|term(len(b.set)))
		}
		b.set = append(b.set, t.set)
		x.through, x.namesTag = t.set, x.namesTag || t.namesTag
	})
	slices.Sort(b.entries)
	b.entries = slices.Clone(slices.Compact(b.entries))
	x.bytes += b.bytes() - before
	return more, err
}

func (b *block) bytes() int { return 8*cap(b.set) + 4*cap(b.entries) }

// find returns the indexed schedules with one of the terms, and up to where it has looked. It stops
// soon after candidatesMax.
func (x *Index) find(terms []term, rules *match.Rules) (found map[firn.Position]bool, through firn.Position) {
	x.mu.Lock()
	defer x.mu.Unlock()
	found = map[firn.Position]bool{}
	if !x.isFor(rules) {
		return found, 0
	}
	for i := 0; i < len(x.blocks) && len(found) <= candidatesMax; i++ {
		b := &x.blocks[i]
		for _, hash := range terms {
			at, _ := slices.BinarySearch(b.entries, hash)
			for ; at < len(b.entries) && b.entries[at]-hash < blockSchedules; at++ {
				found[b.set[b.entries[at]-hash]] = true
			}
		}
	}
	return found, x.through
}

// termsAfter visits at most limit schedules that were set after a position, and whose writes are stored.
func (r *Reader) termsAfter(p firn.Position, limit int, rules *match.Rules, visit func(*scheduleTerms)) (more bool, err error) {
	var t scheduleTerms
	next, err := r.scan(writesKey(p+1), prefix(kindPayload+1), func(key, value []byte) error {
		switch {
		case len(key) != payloadBytes:
			return keys.DamagedKey(key)
		case key[payloadBytes-1] != 0: // a reason
			return nil
		case limit == 0:
			return errEnough
		}
		limit--
		writes, err := parse(key, value, command.ReadScheduled)
		if err != nil {
			return err
		}
		t = scheduleTerms{set: firn.Position(binary.BigEndian.Uint64(key[kindBytes:])), terms: t.terms[:0]}
		if err := t.addWrites(writes, rules); err != nil {
			return err
		}
		visit(&t)
		return nil
	})
	return next != nil, err
}
