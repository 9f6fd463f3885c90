package past

import (
	"math/bits"

	"github.com/firndb/firn"
)

// id names a version, and sorts it:
//
//	level    8 bits
//	until    45 bits
//	ordinal  10 bits; see [Ended]
type id int64

const (
	// OrdinalBits limits the versions that one event can end.
	OrdinalBits = 10

	untilShift = OrdinalBits
	untilBits  = 45
	levelShift = untilShift + untilBits

	// PositionMax is the last position at which a version can end.
	PositionMax firn.Position = 1<<untilBits - 1
)

func (e *Ended) id() id { return firstID(bits.Len64(uint64(e.Until-e.Since)), e.Until) | id(e.Ordinal) }

func firstID(level int, until firn.Position) id { return id(level)<<levelShift | id(until)<<untilShift }

func (i id) level() int { return int(i >> levelShift) }

func (i id) until() firn.Position { return firn.Position(i>>untilShift) & PositionMax }

// levelEnd returns the highest id of i's level.
func (i id) levelEnd() id { return i | (1<<levelShift - 1) }

// Range selects versions. All bounds are included.
type Range struct {
	SinceMin, SinceMax firn.Position
	UntilMin, UntilMax firn.Position
}

// After selects the versions that end after a position.
func After(p firn.Position) Range {
	return Range{SinceMax: PositionMax, UntilMin: p + 1, UntilMax: PositionMax}
}

func (r *Range) has(v *Version) bool {
	return v.Since >= r.SinceMin && v.Since <= r.SinceMax && v.Until >= r.UntilMin && v.Until <= r.UntilMax
}
