package lookup

import (
	"slices"

	"github.com/firndb/firn"
)

// PositionSet is a set that is never changed, so readers can share it. It consists of sorted
// runs, each more than twice as long as the next. So adding to a large set rarely copies it.
type PositionSet [][]firn.Position

func (s PositionSet) Has(p firn.Position) bool {
	for _, run := range s {
		if _, found := slices.BinarySearch(run, p); found {
			return true
		}
	}
	return false
}

// With returns the set together with more positions, which it keeps.
func (s PositionSet) With(more []firn.Position) PositionSet {
	if len(more) == 0 {
		return s
	}
	for len(s) > 0 && len(s[len(s)-1]) <= 2*len(more) {
		s, more = s[:len(s)-1], slices.Concat(s[len(s)-1], more)
	}
	slices.Sort(more)
	return append(slices.Clip(s), slices.Compact(more))
}
