package wire

import "github.com/firndb/firn"

// Resolve asks for the position of a point in time.
type Resolve struct {
	Point       firn.Point
	Consistency firn.Consistency
}

func (*Resolve) Kind() Kind { return KindResolve }

// Resolved answers Resolve.
type Resolved struct {
	Position firn.Position // the last event not after the point; 0: there is none
	Open     bool          // the point is a moment, and events with a time up to it may still be appended
}

func (*Resolved) Kind() Kind { return KindResolved }
