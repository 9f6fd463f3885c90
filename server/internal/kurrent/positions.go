package kurrent

import (
	"context"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/server/internal/service"
)

// positions translates between Firn's positions and those that clients see.
//
// A client's checkpoint cannot carry a history. So after each restore the shown
// positions leap ahead: a checkpoint from before the backup keeps its meaning, and one
// from the lost events lies in the gap and is refused.
type positions struct {
	imported kurrentdb.Positions
	forks    []service.Fork
}

// positions returns how this store's positions are shown. Every call that takes or
// gives a position asks here, once this node has applied what the call concerns.
func (d *Door) positions(ctx context.Context) (t positions, err error) {
	origin, err := d.guard.Origin(ctx)
	if err != nil {
		return t, err
	}
	if t.forks, err = d.guard.Forks(); err != nil {
		return t, err
	}
	t.imported, err = kurrentdb.ParsePositions(origin)
	return t, err
}

// gapAfter returns how many positions are left out at a fork. It depends on the random
// history, so that two restores of one backup do not share their numbers. Clients keep
// these numbers, so the formula must not change.
func gapAfter(f service.Fork) uint64 {
	const least, spread = 1e12, 1e13
	return least + binary.BigEndian.Uint64(f.History[:])%spread
}

// Shown returns the position that clients see.
func (t positions) Shown(p firn.Position) uint64 {
	shown := t.imported.Shown(p)
	for _, f := range t.forks {
		if p > f.After {
			shown += gapAfter(f)
		}
	}
	return shown
}

// Stored is the inverse of Shown.
func (t positions) Stored(shown uint64) (firn.Position, error) {
	p, err := t.imported.Stored(shown)
	if err != nil || shown < t.imported.Base {
		return p, err
	}
	for _, f := range t.forks {
		if p <= f.After {
			break
		}
		gap := firn.Position(gapAfter(f))
		if p-f.After <= gap {
			return 0, firn.Errorf(firn.ErrOtherHistory, "the position %d refers to events that were lost when this store was restored to position %d; rebuild anything derived from them",
				shown, t.Shown(f.After))
		}
		p -= gap
	}
	return p, nil
}

// storedFrom is Stored for the first position that a client wants. Clients add one to
// their checkpoint, which may be the last position before a gap.
func (t positions) storedFrom(shown uint64) (firn.Position, error) {
	for _, f := range t.forks {
		if shown == t.Shown(f.After)+1 {
			return f.After + 1, nil
		}
	}
	return t.Stored(shown)
}

func (t positions) restored() bool { return len(t.forks) > 0 }

// allPosition returns a position in $all. Firn has no transactions that are prepared
// before they are committed, so both numbers are the same.
func allPosition(shown uint64) *pb.Position {
	return &pb.Position{CommitPosition: shown, PreparePosition: shown}
}
