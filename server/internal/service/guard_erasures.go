package service

import (
	"context"
	"iter"

	"github.com/firndb/firn"
)

// Erase is [firn.Eraser.Erase], for a caller with the right to erase. During a purge it calls
// progress with numbers of nodes.
func (g Guard) Erase(ctx context.Context, r firn.EraseRequest, progress func(done, total uint64)) (firn.Erasure, error) {
	who, err := g.require(ctx, firn.RightErase, "erase", "")
	if err != nil {
		return firn.Erasure{}, err
	}
	e, err := g.s.Erase(ctx, who.Name, r, progress)
	if r.DryRun {
		return e, err
	}
	return e, g.auditAction(who, "erase "+r.Stream+r.Subject, err)
}

// Erasures is [firn.Eraser.Erasures], for a caller with the right to erase, or to take backups,
// which need the list and contain it anyway.
func (g Guard) Erasures(ctx context.Context, c firn.Consistency) iter.Seq2[firn.Erasure, error] {
	who, err := g.identifyAt(ctx, &c)
	if err == nil && !who.CoversSome(firn.RightBackup, "") {
		err = g.refused(who, who.Require(firn.RightErase, "list erasures", ""))
	}
	if err != nil {
		return failed[firn.Erasure](err)
	}
	return g.s.Erasures(ctx, c)
}

// ErasedIn returns the position at which events of a stream were last erased, or 0. It does not
// check the caller, who must have read the stream.
func (g Guard) ErasedIn(stream string) (firn.Position, error) {
	r, err := g.s.current()
	if err != nil {
		return 0, err
	}
	return r.Engine.ErasedIn(stream)
}
