package service

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/constraints"
	"github.com/firndb/firn/server/internal/cores"
)

// archiveCover gives each stream with constraints a snapshot that covers its archived events, so that
// its appends do not need the bucket.
//
//   - Before a layer is archived, [Service.SnapshotBeforeArchive] covers its streams from local events.
//   - A task of the leader goes through all streams of these categories, and reads the archive for
//     those that lack a snapshot. It does so once in a term, after a category's rules have changed, after
//     an erasure, which removes snapshots, and after a failure.
type archiveCover struct {
	service *Service
	engine  *engine.Engine

	prepared atomic.Uint64 // the last position of a layer that this node was about to archive
	missed   atomic.Bool   // a failure has left a stream out

	// Only used by the task.
	passes   map[string]*coverPass // by category
	erasedAt firn.Position         // when they began
	worked   time.Duration         // on them
	workedAt time.Time
}

// coverPass is how far the task has come in one category.
type coverPass struct {
	rules constraints.Rules
	after string // the last stream that it has looked at
	ended bool
}

const (
	coverPoll     = 5 * time.Second
	coverStepTime = 100 * time.Millisecond

	// After an erasure or a failure, the passes begin again after a pause that grows with their cost.
	coverPauseMin    = 10 * time.Second
	coverPauseMax    = time.Hour
	coverPauseFactor = 50
)

// SnapshotBeforeArchive is called on the leader. It returns no error, because a missing snapshot must
// not keep the archive from freeing the disk.
func (s *Service) SnapshotBeforeArchive(ctx context.Context, layer engine.LayerInfo) {
	b := s.background.Load()
	if b == nil || b.cover.prepared.Swap(uint64(layer.Last)) == uint64(layer.Last) {
		return // a change of the rules since the first attempt is the task's work
	}
	offline := engine.BeforeArchive(ctx, func() error { return firn.ErrUnavailable })
	if err := b.cover.coverLayer(offline, layer); err != nil {
		b.cover.missed.Store(true)
	}
}

func (c *archiveCover) coverLayer(ctx context.Context, layer engine.LayerInfo) error {
	batch := c.newBatch()
	q := firn.Query{All: true, Raw: true, From: firn.PositionPoint(layer.First), Bound: firn.PositionPoint(layer.Last)}
	for _, category := range batch.categories() {
		q.StreamPrefixes = append(q.StreamPrefixes, category+"-")
	}
	if len(q.StreamPrefixes) == 0 {
		return nil
	}
	streams := map[string]bool{}
	for e, err := range c.engine.Read(ctx, q, c.service.options.Now()) {
		if err != nil {
			return err
		}
		streams[e.Stream] = true
	}
	for _, stream := range slices.Sorted(maps.Keys(streams)) {
		if batch.add(ctx, stream, layer.Last) != nil {
			c.missed.Store(true)
		}
		if batch.isFull() {
			if err := batch.save(ctx); err != nil {
				return err
			}
		}
	}
	return batch.save(ctx)
}

func (c *archiveCover) beginTerm() task.Task {
	c.beginPasses()
	// Term task: Saves snapshots that cover the [archived](../reference/archive.md) events of streams with constraints. If it fails: Appends to such streams may need the bucket.
	return task.Task{Name: "archive-snapshots", Step: c.step, Retry: sleep.Constant(keeperFailed), Warning: "cannot save a snapshot of archived events; appends to its stream may need the bucket"}
}

func (c *archiveCover) beginPasses() {
	c.missed.Store(false)
	c.passes, c.erasedAt, c.worked = map[string]*coverPass{}, c.engine.ErasedAt(), 0
}

func (c *archiveCover) step(ctx context.Context) (task.Next, error) {
	begun, batch := time.Now(), c.newBatch()
	// After the definitions were read: a layer that is prepared later gets snapshots for these.
	through := max(c.engine.Archive().Through, firn.Position(c.prepared.Load()))
	for _, category := range batch.categories() {
		p := c.passes[category]
		if rules := batch.shapes.model.rules(category); p == nil || p.rules != rules {
			p = &coverPass{rules: rules, ended: through == 0}
			c.passes[category] = p
		}
		if p.ended {
			continue
		}
		failed := c.advance(ctx, batch, category, p, through)
		err := errors.Join(failed, batch.save(ctx))
		if err != nil {
			c.missed.Store(true)
		}
		c.worked, c.workedAt = c.worked+time.Since(begun), time.Now()
		return task.After(keeperRest * time.Since(begun)), err
	}
	mayLackSome := c.missed.Load() || c.engine.ErasedAt() != c.erasedAt
	if mayLackSome && time.Since(c.workedAt) >= min(coverPauseMin+coverPauseFactor*c.worked, coverPauseMax) {
		c.beginPasses()
	}
	return task.After(coverPoll), nil
}

// advance continues a pass for a short time. It passes over a stream that fails.
func (c *archiveCover) advance(ctx context.Context, batch *coverBatch, category string, p *coverPass, through firn.Position) error {
	until := time.Now().Add(coverStepTime)
	for stream, err := range c.engine.StreamNames(ctx, firn.StreamQuery{Prefix: category + "-", After: p.after}) {
		if err != nil {
			return err
		}
		p.after = stream
		if err := batch.add(ctx, stream, through); err != nil || batch.isFull() || time.Now().After(until) {
			return err
		}
	}
	p.ended = true
	return nil
}

// coverBatch is snapshots that are saved together.
type coverBatch struct {
	checkedFolds
	made  []madeSnapshot
	bytes int
}

func (c *archiveCover) newBatch() *coverBatch {
	return &coverBatch{checkedFolds: checkedFolds{c.service, c.engine, c.service.shapes.of(c.engine)}}
}

// categories returns those with constraints, unless this node cannot read their folds.
func (b *coverBatch) categories() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(b.shapes.protections)), func(category string) bool {
		return b.shapes.folds[b.shapes.protections[category].Constrained] == nil
	})
}

// add computes a stream's snapshot, if it needs one. A stream that has no state needs none.
func (b *coverBatch) add(ctx context.Context, stream string, through firn.Position) error {
	fold := b.shapes.protections[firn.Category(stream)].Constrained
	lacks, err := b.lacksCover(ctx, fold, stream, through)
	if lacks {
		err = b.compute(ctx, fold, stream)
	}
	if noevents.Is(err) || errors.Is(err, firn.ErrProgram) || errors.Is(err, firn.ErrTooLarge) {
		return nil
	}
	return err
}

// lacksCover reports whether a load of the stream reads events up to a position.
func (b *coverBatch) lacksCover(ctx context.Context, fold, stream string, through firn.Position) (bool, error) {
	end, err := b.engine.NextRevisionAt(stream, through)
	if err != nil || end == 0 {
		return false, err
	}
	q := firn.LoadQuery{Stream: stream, Fold: fold, Version: b.shapes.ownVersion(b.shapes.folds[fold])}
	found, err := b.shapes.load(ctx, b.engine, b.service.options.Now(), q)
	if err != nil || found.Partial || found.End.Limited { // it takes no appends
		return false, err
	}
	if found.Snapshot != nil {
		return found.Snapshot.Revision+1 < end, nil
	}
	return found.First < end, nil
}

func (b *coverBatch) compute(ctx context.Context, fold, stream string) error {
	found, c, err := b.loadAt(ctx, cores.Slots{}, fold, stream, firn.Point{})
	if err != nil || c.Empty {
		return err
	}
	s := firn.Snapshot{Stream: stream, Fold: fold, Revision: c.Revision, State: c.State, LostDigits: c.LostDigits, ReadAt: found.Head}
	b.made, b.bytes = append(b.made, b.shapes.withVersion(s)), b.bytes+len(s.State)
	return nil
}

func (b *coverBatch) isFull() bool { return len(b.made) >= offerBatchMax || b.bytes >= batchBytesMax }

func (b *coverBatch) save(ctx context.Context) error {
	made := b.made
	b.made, b.bytes = nil, 0
	return b.service.storeSnapshots(ctx, made)
}
