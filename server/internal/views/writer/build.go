package writer

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/words"
)

// build derives the rows of one version of a view. It belongs to the writer.
type build struct {
	*schema.Layout
	schema.Progress
	changes uint64 // grows when its rows change
	folded  uint64 // events since it was opened
	epoch   int64  // of its entries in the log of changes

	engine   *engine.Engine
	catalogs *schema.Publisher
	cores    *cores.Scheduler
	follower *engine.Follower
	decoder  record.Decoder
	unread   []definition.Entry // what the follower has returned after position
	through  firn.Position      // how far the follower has come
	stride   int                // how many events one step folds
	cold     coldReads

	switching
	passPolicy
	pass *sortedPass // nil: it folds in the order of the log

	changesKept   int64 // see [Options]
	cacheBytesMax int
	sourcesLogged int64
	cutsStored    int64
	sliceHead     firn.Position // the head when its slice began
	flushedAt     time.Time
	expiredAt     time.Time // when it had no expired versions
	truncated     bool      // the file has no versions after position

	mu    sync.Mutex // for the rest, while rows are folded on several cores
	db    *schema.DB
	sql   schema.RowStatements
	cache rowCache
	past  *past.Writer
	blobs schema.BlobAccess

	splitter words.Splitter
	words    []wordChange // of the flush in progress
}

// The bounds of one step.
const (
	strideMin    = 8
	strideMax    = 2048
	strideFanOut = 128 // the most for a view in which a small event can cause much work
	stepBytesMax = 8 << 20
	stepLasts    = 10 * time.Millisecond // the stride is adapted to this
)

// newBuildIn returns a build that writes to db. Any goroutine may call it.
func (w *Writer) newBuildIn(db *schema.DB, p *schema.Layout) *build {
	b := &build{Layout: p, db: db, sql: p.RowStatements(), engine: w.engine, cores: w.cores, changesKept: w.changesKept, stride: strideMin, cacheBytesMax: cacheBytes, epoch: rand.Int64()}
	b.blobs.DB, b.catalogs = &b.db, w.catalogs
	b.forgetDeferred()
	return b
}

// close releases all that the build holds.
func (b *build) close() {
	b.rest()
	b.closePass()
}

// isLost reports whether the build can only be dropped and begun again.
func (b *build) isLost() bool { return b.Outdated && !b.Serving }

// rest releases what the build holds of the engine.
func (b *build) rest() {
	if b.cold.fetch != nil {
		b.dropFollower()
	} else if b.follower != nil {
		b.follower.Rest()
	}
}

// hasWork reports whether the build has work to do.
func (b *build) hasWork(s engine.Sight) bool {
	return b.Refolds || b.Position < s.Head() || b.isDue(s) || b.expiryIsDue(s)
}

// advance works towards the sight's head while it has time, and writes the rows unless it may defer that.
func (b *build) advance(ctx context.Context, s engine.Sight, hasTime func() bool) error {
	// Queries cannot use a build while it folds rows again, so that gets more time.
	const refoldGrace = 100 * time.Millisecond
	if err := b.truncatePast(); err != nil {
		return err
	}
	b.sliceHead = s.Head()
	if b.pass != nil {
		return b.advancePass(ctx, s, hasTime)
	}
	var over time.Time
	changesBefore, expired := b.otherChanges(), false
	for first, lookedAtLimits := true, false; b.hasWork(s) && !b.waitsForArchive() && !b.overtaken; first = false {
		if !first && over.IsZero() && !hasTime() {
			over = time.Now()
		}
		if !over.IsZero() && (!b.Refolds || time.Since(over) > refoldGrace) {
			break
		}
		err := ctx.Err()
		switch {
		case err != nil:
		case b.gathersRefolds():
			err = b.applyLimits(ctx, s)
		case b.Refolds:
			err = b.refold(ctx, s)
		case b.isDue(s) && (!lookedAtLimits || b.Position >= s.Head()):
			err, lookedAtLimits = b.applyLimits(ctx, s), true
		case b.expiryIsDue(s) && (!expired || b.Position >= s.Head()):
			err, expired = b.expire(s), true
		default:
			err, expired = b.follow(ctx, s), false
		}
		if err == nil && b.cache.bytes > b.cacheBytesMax {
			err = b.evict()
		}
		if err != nil {
			return err
		}
	}
	if b.mayDefer(s, changesBefore) {
		return b.past.Flush()
	}
	return b.flush()
}

// follow folds the next events, unless rows must be folded again first.
func (b *build) follow(ctx context.Context, s engine.Sight) error {
	if err := b.read(ctx, s); err != nil {
		return err
	}
	n := 0
	for n < min(len(b.unread), b.stride) && b.unread[n].Position <= s.Head() {
		n++
	}
	entries, err := b.visible(ctx, s, b.unread[:n])
	if err != nil || b.Refolds {
		return err
	}
	if b.overtaken = b.meetsNewShape(entries); b.overtaken {
		return nil
	}
	if err := b.timed(len(entries), func() error { return b.foldNew(ctx, entries) }); err != nil {
		return err
	}
	b.folded += uint64(len(entries))
	stored := b.Position - b.Deferred
	b.Position = min(b.through, s.Head())
	passed := b.unread[:n]
	if b.unread = b.unread[n:]; len(b.unread) > 0 {
		b.Position = min(b.Position, b.unread[0].Position-1)
	} else {
		b.unread = nil
	}
	b.Deferred = b.Position - stored
	return b.resetErased(ctx, s, passed)
}

// timed runs a step of n events, and adapts the stride, so that slow rules hold up nobody for long.
func (b *build) timed(n int, step func() error) error {
	begun := time.Now()
	err := step()
	if took := time.Since(begun); took > 2*stepLasts {
		b.stride = max(strideMin, b.stride/2)
	} else if took < stepLasts && n > b.stride/2 {
		b.stride = min(strideMax, b.stride*2)
	}
	if b.HasEach() || b.Remembers() {
		b.stride = min(b.stride, strideFanOut)
	}
	return err
}

// followAfter opens the follower, unless there is one.
func (b *build) followAfter(position firn.Position) (err error) {
	if b.follower != nil {
		return nil
	}
	b.through = position
	b.follower, err = b.engine.FollowWithHidden(firn.Query{All: true, StreamPrefixes: b.Follows, From: firn.PositionPoint(position + 1)}, 0)
	return err
}

// read fills unread. It includes hidden events: which of them count is decided by the cuts.
func (b *build) read(ctx context.Context, s engine.Sight) error {
	if err := b.followAfter(b.Position); err != nil {
		return err
	}
	if len(b.unread) > 0 {
		return nil
	}
	for begun, bytes := time.Now(), 0; b.through < s.Head() && len(b.unread) < b.stride && bytes < stepBytesMax; {
		batch, ok, err := b.nextBatch(ctx, s)
		if !ok || err != nil {
			return err
		}
		for i := range batch.Events {
			f := &batch.Events[i]
			e := definition.Entry{Change: f.Change, Gone: f.Bytes == nil}
			if e.Gone {
				e.Stream, e.Revision, e.Position = f.Stream, firn.Revision(f.Revision), f.Position
			} else if e.Event, err = b.decoder.Stored(&f.Stored); err != nil {
				return err
			}
			b.unread, bytes = append(b.unread, e), bytes+len(f.Bytes)
			b.excessBytes -= int64(len(f.Bytes))
		}
		if b.through = batch.Through; time.Since(begun) > stepLasts {
			break
		}
	}
	return nil
}

// foldNew folds events that no row has seen yet.
func (b *build) foldNew(ctx context.Context, entries []*definition.Entry) error {
	routes, err := b.routesOf(ctx, entries)
	if err != nil {
		return err
	}
	work := workOf(b.Plan, routes)
	b.chargeReturns(work)
	if err := b.foldRows(ctx, work); err != nil || !b.HasKey() {
		return err
	}
	return b.logSources(routes)
}

// inParallel calls work for 0 to n-1, also on idle cores.
func (b *build) inParallel(n int, work func(i int) error) error {
	parallel := b.cores.Parallel
	if b.mayTakeAllCores() {
		parallel = b.cores.ParallelWithSpare
	}
	return parallel(n, func(i int) error {
		return schema.Guarded(func() error { return work(i) })
	})
}

// mayTakeAllCores reports whether nobody appends, and the build's steps are short: slow rules
// would have lowered its stride.
func (b *build) mayTakeAllCores() bool {
	head, _ := b.engine.Head()
	return !b.Serving && head == b.sliceHead && b.stride >= strideMax/16
}
