package erasure

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Skip records that a restore has left an erasure out. It erases nothing.
func (x *Eraser) Skip(ctx context.Context, e firn.Erasure) error {
	return x.inTurn(ctx, func(s *steps) error {
		return s.take(ctx, typeSkipped, &step{Erasure: e.ID, Stream: e.Stream, Subject: e.Subject, Rules: e.Rules}, &command.Erase{})
	})
}

// Skipped returns the erasures that restores have left out.
func (l *Ledger) Skipped(ctx context.Context) (all []firn.Erasure, err error) {
	err = l.look(ctx, func() { all = slices.Clone(l.skipped) })
	return all, err
}
