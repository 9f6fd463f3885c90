package engine

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// Sample returns the event at a position if it is stored and the follower selects it, even if it is
// hidden. The follower does not move.
func (f *Follower) Sample(ctx context.Context, p firn.Position) (_ Place, selected bool, _ error) {
	var wanted []Followed
	err := f.engine.store.WithReader(ctx, f.engine.store.State(), func(l *lookup.Reader) error {
		found, err := l.At(p)
		if err == nil && found.Stored != nil && f.scan.scope.wants(found.Stream) {
			wanted, err = f.appendWanted(nil, &found)
		}
		return err
	})
	if len(wanted) == 0 || wanted[0].Change {
		return Place{}, false, err
	}
	return Place{Stream: wanted[0].Stream, Revision: wanted[0].Revision, Position: p}, true, err
}
