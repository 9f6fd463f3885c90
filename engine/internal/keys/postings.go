package keys

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Posting is an event that has a term. That of a type has only the position.
type Posting struct {
	Position    firn.Position
	Type        uint32 // the low half of HashType. Only its ShortType is sure to be there
	Revision    uint64
	Stream      string // "": not known
	StreamStart string // if Stream is not known, its name begins with this
}

// ShortType returns the bits of a posting's Type that a block keeps.
func ShortType(typ uint32) uint16 { return uint16(typ >> 16) }

// MayBeOf reports whether a stream has the posting's name, as far as that is known.
func (p Posting) MayBeOf(stream string) bool {
	return p.Stream == stream || p.Stream == "" && strings.HasPrefix(stream, p.StreamStart)
}

// MayBeginWith reports whether the name of a posting without Stream may have a prefix.
func (p Posting) MayBeginWith(prefix string) bool {
	return strings.HasPrefix(p.StreamStart, prefix) || strings.HasPrefix(prefix, p.StreamStart)
}

// shortVersion is the second version of t and u values.
const shortVersion = 2

func readEitherVersion(value []byte) (r codec.Reader, short bool) {
	if len(value) > 0 && value[0] == shortVersion {
		return codec.Reader{Rest: value[1:]}, true
	}
	return ReadValue(value), false
}

// IsLongBlock reports whether a t value is a tag's, and of version 1. Only release 0.2's index
// has such blocks, and ParsePostings refuses them.
func IsLongBlock(t Term, value []byte) bool {
	return t.IsTag() && len(value) > 0 && value[0] == ValueVersion
}

// appendPositions appends the t value of a type.
//
//	version   1
//	postings  uvarint count, then each: uvarint position less the one before it (the
//	          first: less 0)
func appendPositions(dst []byte, postings []Posting) []byte {
	dst = binary.AppendUvarint(append(dst, ValueVersion), uint64(len(postings)))
	before := firn.Position(0)
	for _, p := range postings {
		dst, before = binary.AppendUvarint(dst, uint64(p.Position-before)), p.Position
	}
	return dst
}

// The form of a posting in version 2. Its low bits say how the name differs from the one before.
const (
	nameSame  = 0
	nameTail  = 1
	nameStart = 2
	nameWhole = 3
	nameBits  = 3

	nextRevision = 4
	typeShift    = 3
)

// tailSlack is what nameStart and nameWhole cost more than nameTail.
const tailSlack = 2

// AppendPostings appends a t value. It takes any of the postings that ParsePostings has returned.
// The value of a type has version 1, and that of a tag is:
//
//	version   2
//	postings  uvarint count, then each:
//	  position  uvarint, less the one before it
//	  form      uvarint: 8 × place among the block's types + 4 if the revision is one
//	            more than the one before + the kind of name
//	  type      u16, only if the place is a new one
//	  name      kind 0: nothing, it is as before
//	            kind 1: bytes that replace the last ones, as many as the last kind 2 or 3 added
//	            kind 2, the start of a name, and 3, a whole name: uvarint number of bytes
//	            kept of the one before, uvarint length and bytes of the rest
//	  revision  uvarint, unless the form gives it
//
// Before the first posting, position and revision are 0 and the name is an empty start.
func AppendPostings(dst []byte, t Term, postings []Posting) []byte {
	if !t.IsTag() {
		return appendPositions(dst, postings)
	}
	dst = binary.AppendUvarint(append(dst, shortVersion), uint64(len(postings)))
	types, before, tail := make([]uint16, 0, 64), Posting{}, 0
	for _, p := range postings {
		place := slices.Index(types, ShortType(p.Type))
		newType := place < 0
		if newType {
			place, types = len(types), append(types, ShortType(p.Type))
		}
		kind, kept := nameChange(&before, &p, tail)
		form := uint64(place)<<typeShift | kind
		if p.Revision == before.Revision+1 {
			form |= nextRevision
		}
		dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(p.Position-before.Position)), form)
		if newType {
			dst = binary.BigEndian.AppendUint16(dst, ShortType(p.Type))
		}
		switch rest := p.name()[kept:]; kind {
		case nameTail:
			dst = append(dst, rest...)
		case nameStart, nameWhole:
			dst, tail = codec.AppendBytes(binary.AppendUvarint(dst, uint64(kept)), rest), len(rest)
		}
		if form&nextRevision == 0 {
			dst = binary.AppendUvarint(dst, p.Revision)
		}
		before = p
	}
	return dst
}

// name returns what is known of the stream's name.
func (p *Posting) name() string {
	if p.Stream != "" {
		return p.Stream
	}
	return p.StreamStart
}

// nameChange returns the cheapest kind for the name of p, and how many bytes it keeps.
func nameChange(before, p *Posting, tail int) (kind uint64, kept int) {
	old, name := before.name(), p.name()
	kept = SharedBytes(old, name)
	alike := len(old) == len(name) && (before.Stream == "") == (p.Stream == "")
	switch changed := len(name) - kept; {
	case alike && changed == 0:
		return nameSame, kept
	case alike && changed <= tail && tail <= changed+tailSlack:
		return nameTail, len(name) - tail
	case p.Stream == "":
		return nameStart, kept
	}
	return nameWhole, kept
}

// SharedBytes returns the length of the longest prefix of both texts.
func SharedBytes(a, b string) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// ParsePostings appends the postings of a block.
func ParsePostings(dst []Posting, key, value []byte) ([]Posting, error) {
	return ParsePostingsFrom(dst, key, value, 0, math.MaxInt)
}

// ParsePostingsFrom is ParsePostings for the first postings at or after a position. It reads no
// further once dst has most.
func ParsePostingsFrom(dst []Posting, key, value []byte, from firn.Position, most int) ([]Posting, error) {
	t, last, ok := ParseTermKey(key)
	r, short := readEitherVersion(value)
	switch {
	case short != t.IsTag():
		r.Fail("version")
	case short:
		dst = parseShort(dst, &r, from, last, most)
	default:
		dst = parsePositions(dst, &r, from, last, most)
	}
	hasEnough := len(dst) >= most && r.Failed == ""
	if !ok || !hasEnough && !r.Done() {
		return nil, DamagedValue(key, value)
	}
	return dst, nil
}

func nextPosition(r *codec.Reader, before, last firn.Position) firn.Position {
	step := firn.Position(r.Uvarint())
	if step == 0 || step > last-before {
		r.Fail("positions")
	}
	return before + step
}

func parsePositions(dst []Posting, r *codec.Reader, from, last firn.Position, most int) []Posting {
	var p Posting
	n := r.Count()
	for dst = slices.Grow(dst, min(n, most)); n > 0 && len(dst) < most && r.Failed == ""; n-- {
		p.Position = nextPosition(r, p.Position, last)
		if p.Position >= from {
			dst = append(dst, p)
		}
	}
	return dst
}

func parseShort(dst []Posting, r *codec.Reader, from, last firn.Position, most int) []Posting {
	var p Posting
	types, name := make([]uint16, 0, 64), make([]byte, 0, firn.StreamNameBytesMax)
	tail, whole, renamed := 0, false, false
	n := r.Count()
	for dst = slices.Grow(dst, min(n, most)); n > 0 && len(dst) < most && r.Failed == ""; n-- {
		p.Position = nextPosition(r, p.Position, last)
		form := r.Uvarint()
		place, kind := form>>typeShift, form&nameBits
		if place == uint64(len(types)) {
			types = append(types, r.Uint16())
		} else if place > uint64(len(types)) {
			r.Fail("types")
			break
		}
		p.Type = uint32(types[place]) << 16
		switch kind {
		case nameTail:
			copy(name[len(name)-tail:], r.Take(tail))
		case nameStart, nameWhole:
			kept, rest := r.Uvarint(), r.Bytes()
			if kept > uint64(len(name)) || int(kept)+len(rest) > 2*firn.StreamNameBytesMax { // system streams have longer names
				r.Fail("names")
				return dst
			}
			name, tail, whole = append(name[:kept], rest...), len(rest), kind == nameWhole
		}
		if p.Revision++; form&nextRevision == 0 {
			p.Revision = r.Uvarint()
		}
		renamed = renamed || kind != nameSame
		if p.Position < from {
			continue
		}
		if renamed && whole {
			p.Stream, p.StreamStart = string(name), ""
		} else if renamed {
			p.Stream, p.StreamStart = "", string(name)
		}
		dst, renamed = append(dst, p), false
	}
	return dst
}
