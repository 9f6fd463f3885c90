package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Cleared says how far the conditions of an item have no match, so that Apply searches only the
// rest. It ends a [Searched], and is left out if it has no ranges. Since VersionCleared.
//
//	epoch   uvarint each: loosenings, position of the rules
//	time    uvarint, µs
//	costly  1 byte, 0 or 1
//	ranges  uvarint count, at least 1, then each: question, 16 bytes · position, uvarint
type Cleared struct {
	Epoch  MatchEpoch
	Micros int64 // the time by which ages were evaluated
	Costly bool  // if it is outdated, Apply refuses the item as [Stale] and does not search itself
	Ranges []ClearedRange
}

// MatchEpoch changes with everything that can turn a stored event into a visible match. Deletes,
// stricter limits, scavenges, erasures and the passing of time only take matches away.
type MatchEpoch struct {
	Loosenings uint64        // of retention policies
	RulesAt    firn.Position // of the newest change of upcasters or tag rules
}

// ClearedRange says that no event between the archive and a position fails a condition.
type ClearedRange struct {
	Question Question
	Through  firn.Position
}

// WithCleared adds cleared ranges to an item, which may be a [Searched] already.
func WithCleared(item Item, c Cleared) Item {
	if len(c.Ranges) == 0 {
		return item
	}
	all := &Searched{Item: item}
	if searched, ok := item.(*Searched); ok {
		*all = *searched
	}
	all.Cleared = c
	return all
}

func (c *Cleared) append(dst []byte) []byte {
	if len(c.Ranges) == 0 {
		return dst
	}
	costly := uint64(0)
	if c.Costly {
		costly = 1
	}
	for _, n := range []uint64{c.Epoch.Loosenings, uint64(c.Epoch.RulesAt), uint64(c.Micros), costly, uint64(len(c.Ranges))} {
		dst = binary.AppendUvarint(dst, n)
	}
	for _, r := range c.Ranges {
		dst = binary.AppendUvarint(append(dst, r.Question[:]...), uint64(r.Through))
	}
	return dst
}

func (c *Cleared) parse(r *codec.Reader) {
	if len(r.Rest) == 0 {
		return
	}
	c.Epoch = MatchEpoch{Loosenings: r.Uvarint(), RulesAt: firn.Position(r.Uvarint())}
	c.Micros = int64(r.Uvarint())
	costly, n := r.Byte(), r.Count()
	if costly > 1 || n == 0 {
		r.Fail("cleared ranges")
	}
	for c.Costly = costly == 1; n > 0 && r.Failed == ""; n-- {
		var one ClearedRange
		copy(one.Question[:], r.Take(len(one.Question)))
		one.Through = firn.Position(r.Uvarint())
		c.Ranges = append(c.Ranges, one)
	}
}
