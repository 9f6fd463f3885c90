package kurrentdb

import (
	"encoding/json"
	"fmt"
	"math"

	"github.com/firndb/firn"
)

// End, and every number above it, means the end of a stream or of $all.
const End = math.MaxInt64

// Positions translates between Firn's positions and those that KurrentDB's clients
// see: in $all, and as the revisions of views. An import stores it in the stream $origin.
type Positions struct {
	// Base is added to Firn's positions. After an import it is above every position
	// of the old server, so that none of those is taken for one of Firn's.
	Base   uint64 `json:"base"`
	Import string `json:"import"` // the name of the last import that has begun
	Tail   Tail   `json:"tail,omitzero"`
}

// Tail is the end of the old server's log: from the last event that was copied on.
type Tail struct {
	First uint64        `json:"first"`
	Last  uint64        `json:"last"`
	At    firn.Position `json:"at"` // of that event; the import's progress follows it
}

// BaseAbove returns a Base that a server with this last position will not reach while it
// is copied. Its positions count bytes. JavaScript's numbers are exact up to 9·10¹⁵.
func BaseAbove(last uint64) uint64 {
	const step = 1e15
	return ((last+step/2)/step + 1) * step
}

// ParsePositions reads the data of an event in $origin; nil: there is none.
func ParsePositions(data []byte) (Positions, error) {
	if data == nil {
		return Positions{}, nil
	}
	var t Positions
	if err := json.Unmarshal(data, &t); err != nil {
		return t, fmt.Errorf("the last event of the stream $origin: %w", err)
	}
	return t, nil
}

// Shown returns the position that clients see.
func (t Positions) Shown(p firn.Position) uint64 { return t.Base + uint64(p) }

// Stored is the inverse of Shown. Position 0 is always the start. Of the old server's
// positions it translates those in the tail, and refuses the others.
func (t Positions) Stored(shown uint64) (firn.Position, error) {
	switch {
	case shown == 0:
		return 0, nil
	case shown >= t.Base:
		return firn.Position(shown - t.Base), nil
	case shown == t.Tail.First:
		return t.Tail.At, nil
	case shown > t.Tail.First && shown <= t.Tail.Last:
		return t.Tail.At + 1, nil
	}
	advice := "start again from the beginning"
	if t.Tail.At > 0 {
		advice += fmt.Sprintf(", or from %d if every event of the old server was handled", t.Shown(t.Tail.At+1))
	}
	return 0, firn.Errorf(firn.ErrOtherHistory, "the position %d is from before this store's import; positions here begin after %d, so %s", shown, t.Base, advice)
}
