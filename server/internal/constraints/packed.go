package constraints

import (
	"encoding/binary"
	"hash/maphash"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// packedStates keeps small states that were not used lately, in about an eighth of a [stream]'s memory.
// The hash of a name chooses a page, which is searched from its start and drops its oldest entries when
// it is full. So there is no index, and no pointer for each state.
//
//	entry: size u8 | name's length u8 | name | 2 × index of the rules + rounded, next, life, unsaved events uvarint | JSON
type packedStates struct {
	seed     maphash.Seed
	count    int      // of pages
	pages    [][]byte // nil until the first entry
	bytes    int      // the capacity of all pages
	nextShed int      // the page that shed drops next
	rules    []Rules  // of all entries so far, because an index is shorter
}

const (
	entryBytesMax = 255
	pageGrowth    = 256 // less than streamOverhead, so packing a state always frees memory
	pageBytesMax  = 8 * pageGrowth
)

func newPackedStates(bytesMax int) packedStates {
	return packedStates{seed: maphash.MakeSeed(), count: bytesMax / pageBytesMax}
}

func (p *packedStates) pageOf(name string) *[]byte {
	return &p.pages[maphash.String(p.seed, name)%uint64(p.count)]
}

func (p *packedStates) indexOf(rules Rules) uint64 {
	for i, known := range slices.Backward(p.rules) {
		if known == rules {
			return uint64(i)
		}
	}
	p.rules = append(p.rules, rules)
	return uint64(len(p.rules) - 1)
}

// put adds the state of a stream that has no entry. It returns false if the state cannot be packed.
func (p *packedStates) put(name string, s *state) bool {
	if p.count == 0 || s.closed != nil || len(s.json) > entryBytesMax {
		return false
	}
	entry := append(make([]byte, 2, entryBytesMax), name...)
	head := 2 * p.indexOf(s.rules)
	if s.rounded {
		head++
	}
	for _, n := range [...]uint64{head, s.base.Next, uint64(s.base.Life), uint64(s.unsaved.events)} {
		entry = binary.AppendUvarint(entry, n)
	}
	if entry = append(entry, s.json...); len(entry) > entryBytesMax {
		return false
	}
	entry[0], entry[1] = byte(len(entry)), byte(len(name))
	if p.pages == nil {
		p.pages = make([][]byte, p.count)
	}
	page := p.pageOf(name)
	for len(*page)+len(entry) > pageBytesMax {
		*page = slices.Delete(*page, 0, int((*page)[0]))
	}
	if len(*page)+len(entry) > cap(*page) {
		*page = append(make([]byte, 0, cap(*page)+pageGrowth), *page...)
		p.bytes += pageGrowth
	}
	*page = append(*page, entry...)
	return true
}

// take removes a stream's state and returns it, or the zero state.
func (p *packedStates) take(name string) (s state) {
	if p.bytes == 0 {
		return s
	}
	page := p.pageOf(name)
	for at, end := 0, 0; at < len(*page); at = end {
		end = at + int((*page)[at])
		entry := (*page)[at:end]
		if string(entry[2:][:entry[1]]) != name {
			continue
		}
		r := codec.Reader{Rest: entry[2+len(name):]}
		head := r.Uvarint()
		s.rules, s.rounded = p.rules[head/2], head%2 == 1
		s.base.Next, s.base.Life = r.Uvarint(), firn.Position(r.Uvarint())
		s.unsaved.events = uint32(r.Uvarint())
		s.unsaved.bytes = uint32(len(r.Rest)) // for so small a state, only the number of events matters
		s.json = append(s.json, r.Rest...)    // stays nil for the initial state
		*page = slices.Delete(*page, at, end)
		break
	}
	return s
}

// shed drops pages until at most so many bytes remain.
func (p *packedStates) shed(keep int) {
	for p.bytes > max(keep, 0) {
		p.bytes -= cap(p.pages[p.nextShed])
		p.pages[p.nextShed] = nil
		p.nextShed = (p.nextShed + 1) % p.count
	}
}
