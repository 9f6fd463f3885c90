package service

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/wire"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/snapshot/history"
)

const (
	sampleMax        = 256
	sampleTimeMax    = 30 * time.Second // no further snapshot is started after it
	recomputeTimeMax = 5 * time.Second  // for one snapshot; below a client's usual timeout
)

// VerifySnapshots computes a random sample of the snapshots of the cluster's folds
// again, each from the one before it, and returns those that differ. All replicas have
// the same snapshots, so that is no damage that another node could repair. It calls
// alive while it works. needed counts those that it cannot compute, because their events are hidden.
func (s *Service) VerifySnapshots(ctx context.Context, e *engine.Engine, alive func()) (faults []wire.Fault, needed uint64, err error) {
	sh := s.shapes.of(e)
	var sample []engine.SnapshotInfo
	candidates := 0
	for info, err := range e.Snapshots(ctx, "", s.options.Now()) {
		if err != nil {
			return nil, 0, err
		}
		alive()
		if info.Needed {
			needed++
			continue
		}
		if sh.foldWithVersion(info.Stream, info.Version) == nil {
			continue
		}
		if candidates++; len(sample) < sampleMax {
			sample = append(sample, info)
		} else if i := rand.N(candidates); i < sampleMax {
			sample[i] = info
		}
	}
	end := time.Now().Add(sampleTimeMax)
	for _, info := range sample {
		if alive(); time.Now().After(end) {
			break
		}
		l := &look{service: s, engine: e, shapes: sh, stream: info.Stream, fold: sh.foldWithVersion(info.Stream, info.Version)}
		if l.disagrees(ctx, info.Revision) {
			faults = append(faults, wire.Fault{Stream: info.Stream, Text: fmt.Sprintf(
				"the snapshot of the fold %s at revision %d of the stream %q does not match its events; remove it with firn snapshot delete", info.Fold, info.Revision, info.Stream)})
		}
	}
	return faults, needed, ctx.Err()
}

// disagrees reports whether the snapshot at a revision is certainly wrong. It is not if
// the stream has changed meanwhile, or if the computation takes too long.
func (l *look) disagrees(ctx context.Context, at firn.Revision) bool {
	ctx, end := l.startJob(ctx, cores.Slots{}, recomputeTimeMax)
	defer end()
	q := firn.LoadQuery{Stream: l.stream, Version: l.fold.Version(nil), Bound: firn.RevisionPoint(at)}
	found, err := l.shapes.load(ctx, l.engine, l.service.options.Now(), q)
	stored := found.Snapshot
	if err != nil || stored == nil || stored.Revision != at || found.Outdated {
		return false
	}
	var base *firn.Snapshot
	from := found.Begun
	if at > from {
		q.Bound = firn.RevisionPoint(at - 1)
		if before, err := l.shapes.load(ctx, l.engine, l.service.options.Now(), q); err == nil && before.Snapshot != nil {
			if before.Outdated {
				return false // the later one may have been computed from the events, before they were hidden
			}
			base, from = before.Snapshot, before.Snapshot.Revision+1
		}
	}
	if stored.Partial || base != nil && base.Partial {
		return false // it is unknown which events were hidden when it was made
	}
	p := l.pastOf(&found)
	c, err := snapshot.Compute(ctx, l.fold, base, l.onCore(p.Events(ctx, uint64(from), p.end)))
	if err != nil || c.Events != int(at-from)+1 {
		return false
	}
	patch, err := history.Diff(stored.State, c.State)
	return err != nil || len(patch) > 0
}
