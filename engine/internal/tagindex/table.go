package tagindex

import (
	"maps"
	"slices"
	"sort"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// table is the index of one set in one layer, in memory.
type table struct {
	set   *match.Derivation // nil: types and stored tags
	first firn.Position

	mu       sync.Mutex
	through  firn.Position
	newestID int64             // see keys.Indexed
	terms    map[uint64]uint32 // by hash: the only entry, or several plus an index in lists
	lists    [][]uint32        // an entry of a type is a place in the layer; of a tag, an index in tagged
	tagged   []keys.Posting
}

// several marks a term with a list. Most tags occur once in a layer, and need none.
const several = 1 << 31

func newTable(set *match.Derivation, first firn.Position) *table {
	return &table{set: set, first: first, through: first - 1, terms: map[uint64]uint32{}}
}

// lacks returns the number of events up to a position that are not added yet.
func (t *table) lacks(to firn.Position) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return int(to - min(to, t.through))
}

// extend adds the events up to a position. It calls load only if some are missing.
func (t *table) extend(db pebbledb.Reader, to firn.Position, load func() (*layers.View, error), current Current) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.through >= to {
		return nil
	}
	v, err := load()
	if err != nil {
		return err
	}
	from := sort.Search(len(v.Records), func(i int) bool { return v.Position(&v.Records[i]) > t.through })
	for i := from; i < len(v.Records); i++ {
		if t.set == nil && v.Untagged != nil && v.Untagged[i] != 0 {
			t.addEntry(v.Untagged[i], uint32(i))
			t.through = t.first + firn.Position(i)
			continue
		}
		p := postingOf(v, &v.Records[i])
		stored, err := current(db, p.Stream, p.Position, v.BytesOf(&v.Records[i]))
		if err == nil {
			err = t.add(p, stored)
		}
		if err != nil {
			return err
		}
	}
	t.through, t.newestID = max(t.through, to), max(t.newestID, v.NewestID)
	return nil
}

func postingOf(v *layers.View, r *layers.Record) keys.Posting {
	return keys.Posting{Position: v.Position(r), Revision: r.Revision, Stream: v.Streams[r.Stream]}
}

// add adds the next event.
func (t *table) add(p keys.Posting, stored []byte) error {
	d, err := record.PeekDraft(stored)
	if err != nil {
		return keys.DamagedRecord(&record.Node{Position: p.Position, Revision: firn.Revision(p.Revision)}, p.Stream, err)
	}
	typ := keys.HashType(d.Type)
	p.Type, t.through = uint32(typ), p.Position
	if t.set != nil {
		for _, tag := range t.set.Tags(p.Stream, &d) {
			t.addTag([]byte(tag), p)
		}
		return nil
	}
	t.newestID = max(t.newestID, keys.IDTime(d.ID))
	t.addEntry(typ, uint32(p.Position-t.first))
	for tag := range d.Tags.All() {
		t.addTag(tag, p)
	}
	return nil
}

func (t *table) addTag(tag []byte, p keys.Posting) {
	if n := len(t.tagged); n == 0 || t.tagged[n-1].Position != p.Position {
		if n == cap(t.tagged) {
			t.tagged = slices.Grow(t.tagged, n+1) // append adds only a quarter, and would copy each posting four times
		}
		t.tagged = append(t.tagged, p)
	}
	t.addEntry(keys.HashTag(tag), uint32(len(t.tagged)-1))
}

// addEntry adds an entry once, even if two tags of an event have the same hash.
func (t *table) addEntry(hash uint64, entry uint32) {
	switch old, known := t.terms[hash]; {
	case !known:
		t.terms[hash] = entry
	case old >= several:
		if list := &t.lists[old-several]; (*list)[len(*list)-1] != entry {
			*list = append(*list, entry)
		}
	case old != entry:
		t.terms[hash] = several + uint32(len(t.lists))
		t.lists = append(t.lists, []uint32{old, entry})
	}
}

// appendPostings appends up to most postings of a term in ascending order: the first
// ones from p on or, backwards, the last ones up to p.
func (t *table) appendPostings(dst []keys.Posting, term keys.Term, p firn.Position, backwards bool, most int) []keys.Posting {
	t.mu.Lock()
	defer t.mu.Unlock()
	entry, known := t.terms[term.Hash]
	if !known {
		return dst
	}
	list := []uint32{entry}
	if entry >= several {
		list = t.lists[entry-several]
	}
	if backwards {
		p++
	}
	from := sort.Search(len(list), func(i int) bool { return t.posting(term, list[i]).Position >= p })
	if backwards {
		from -= most
	}
	for i := max(from, 0); i < min(from+most, len(list)); i++ {
		dst = append(dst, t.posting(term, list[i]))
	}
	return dst
}

func (t *table) hasTags() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.tagged) > 0
}

// has reports whether a term has a posting at a position.
func (t *table) has(term keys.Term, p firn.Position) bool {
	var buf [1]keys.Posting
	next := t.appendPostings(buf[:0], term, p, false, 1)
	return len(next) > 0 && next[0].Position == p
}

func (t *table) posting(term keys.Term, entry uint32) keys.Posting {
	if term.IsTag() {
		return t.tagged[entry]
	}
	return keys.Posting{Position: t.first + firn.Position(entry)}
}

// The most postings in a block. A search decodes whole blocks.
const (
	tagBlock  = 64
	typeBlock = 512
)

// blocks yields all postings of a complete table, in the order of their keys. A block is
// valid until the next one.
func (t *table) blocks(yield func(keys.Term, []keys.Posting) bool) {
	var block []keys.Posting
	for _, hash := range slices.Sorted(maps.Keys(t.terms)) {
		term, size := keys.Term{Set: setID(t.set), Hash: hash}, typeBlock
		if term.IsTag() {
			size = tagBlock
		}
		for from, more := t.first, true; more; more = len(block) == size {
			if block = t.appendPostings(block[:0], term, from, false, size); len(block) == 0 {
				break
			}
			from = block[len(block)-1].Position + 1
			if !yield(term, block) {
				return
			}
		}
	}
}
