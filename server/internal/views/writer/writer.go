package writer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// The pace of the writer.
const (
	roundPause    = 20 * time.Millisecond  // collects appends into one round, unless a query waits
	roundPauseMax = 100 * time.Millisecond // see pauseAfter
	idlePause     = time.Second            // until it looks at definitions, limits and the disk again

	sliceMin = 5 * time.Millisecond // of work for a build in one round
	sliceMax = 250 * time.Millisecond
)

// Options connect a writer with its node. All are required.
type Options struct {
	Engine   *engine.Engine
	Files    *schema.Files
	Catalogs *schema.Publisher
	Readers  Readers
	// Definitions returns the views, and what they depend on, as of a position.
	Definitions func(at firn.Position) ([]definition.Source, definition.Shapes, error)
	// CatchUp returns once the engine has applied all that the cluster has committed.
	CatchUp func(context.Context) error
	// ChangesKept is how many entries the log of a feed keeps, beside two for each row. A reader that is
	// further back gets all rows sooner than the changes.
	ChangesKept int64
	Sorting     Sorting

	Cores  *cores.Scheduler
	Now    func() time.Time
	Logger *slog.Logger
}

// Readers is the other connections to the file.
type Readers interface {
	// BeginWriting ends the snapshots of idle connections. None is kept until EndWriting.
	BeginWriting()
	EndWriting()
	// Exclusively calls use while no other connection is open.
	Exclusively(use func())
	PauseLongQueries() bool
	ResumeLongQueries()
}

// Writer keeps the rows of all views up to date. One goroutine calls Step and at last Close, and only
// that one changes the file. The other exported methods are safe for concurrent use.
type Writer struct {
	// These never change.
	engine      *engine.Engine
	files       *schema.Files
	disk        *schema.DiskGuard
	catalogs    *schema.Publisher
	readers     Readers
	definitions func(at firn.Position) ([]definition.Source, definition.Shapes, error)
	catchUp     func(context.Context) error
	changesKept int64
	sorting     Sorting
	cores       *cores.Scheduler
	now         func() time.Time
	logger      *slog.Logger
	stopped     <-chan struct{}
	jobs        chan func()

	// The rest belongs to the writer's goroutine. Others reach it through do.
	db     *schema.DB // nil: the file is not open
	path   string
	opened int
	builds []*build

	known      bool
	definedAt  firn.Position
	wanted     []schema.View // what the definitions ask for, without builds
	reconciled bool          // the builds are those

	unreported error // of a round or a job, until a step has returned it

	sizes     sizes
	room      int64               // on the disk, when the round began
	paused    map[string]string   // the builds that lack room, by id, and what users are told
	overflows map[string]overflow // by the build's id
	unsorted  map[string]bool     // the builds whose sorted pass has not fit on the disk, by id
	shrunk    bool                // the file will get shorter with the next checkpoint

	expiryRefused time.Time // when the disk had no room for expirePaused
	copyFailed    bool      // see rewriteOrRemove

	trouble   string
	distance  firn.Position // of the unfinished builds from the head, after their last slice
	restUntil time.Time     // of the unfinished builds
	walLooked time.Time
}

// New returns a writer, and touches no file. Calls that wait for it fail once running ends.
func New(running context.Context, o Options) *Writer {
	return &Writer{
		engine: o.Engine, files: o.Files, disk: o.Files.Disk(), catalogs: o.Catalogs, readers: o.Readers,
		definitions: o.Definitions, catchUp: o.CatchUp, changesKept: o.ChangesKept, sorting: o.Sorting,
		cores: o.Cores, now: o.Now, logger: o.Logger,
		stopped: running.Done(), jobs: make(chan func()), unsorted: map[string]bool{},
	}
}

// Close waits for the running queries, and closes the file.
func (w *Writer) Close() { w.readers.Exclusively(w.closeFile) }

// Step runs one round. It is the step of a [task.Task].
func (w *Writer) Step(ctx context.Context) (task.Next, error) {
	w.readers.BeginWriting()
	defer w.readers.EndWriting()
	select {
	case <-w.catalogs.Nudged():
	default:
	}
	s := w.engine.Sight(w.now())
	var pause time.Duration
	begun := time.Now()
	err := schema.Guarded(func() (err error) { pause, err = w.round(ctx, s); return err })
	collect := pauseAfter(time.Since(begun))
	if err != nil && ctx.Err() == nil {
		w.failed(err)
		pause = idlePause
	}
	err, w.unreported = w.unreported, nil
	if err == nil {
		err = w.stuckView()
	}
	return task.When(func(ctx context.Context) error {
		w.wait(ctx, s, pause, collect)
		return nil
	}), err
}

// stuckView returns why a view makes no progress although the round has succeeded, or nil.
func (w *Writer) stuckView() error {
	for _, l := range w.catalogs.Latest().Views {
		if l.Trouble != "" {
			return fmt.Errorf("view %s: %s", l.Name, l.Trouble)
		}
	}
	return nil
}

// pauseAfter returns how long appends are collected after a round. Each commit writes the last page
// of every table and level, so a busy writer leaves more time to appends if it commits less often.
func pauseAfter(round time.Duration) time.Duration {
	return min(max(9*round, roundPause), roundPauseMax)
}

// wait returns when the next round is to begin. A store without views is not watched, so that
// its appends wake nobody.
func (w *Writer) wait(ctx context.Context, s engine.Sight, pause, collect time.Duration) {
	woken := func(after time.Duration, moved <-chan struct{}) bool {
		select {
		case job := <-w.jobs:
			job()
		case <-w.catalogs.Nudged():
			w.doJob()
		case <-ctx.Done():
		case <-moved:
		case <-time.After(after):
			return false
		}
		return true
	}
	switch {
	case pause == 0:
		w.doJob()
	case pause < idlePause || w.db == nil:
		woken(pause, nil)
	case !woken(collect, nil):
		woken(pause, w.engine.Moved(s.Head()))
	}
}

// do runs a job between two rounds of the writer.
func (w *Writer) do(ctx context.Context, job func() error) error {
	done := make(chan error, 1)
	write := func() {
		w.readers.BeginWriting()
		defer w.readers.EndWriting()
		done <- schema.Guarded(job)
	}
	w.catalogs.Nudge()
	select {
	case w.jobs <- write:
		return <-done
	case <-w.stopped:
		return schema.StoppedError()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// doJob does a job if one is waiting.
func (w *Writer) doJob() {
	select {
	case job := <-w.jobs:
		job()
	default:
	}
}

// round does some work, and returns how long there is no more.
func (w *Writer) round(ctx context.Context, s engine.Sight) (pause time.Duration, err error) {
	if !w.known || w.definedAt != s.DefinedAt() {
		if w.wanted, err = w.readDefinitions(s.DefinedAt()); err != nil {
			return 0, err
		}
		w.known, w.definedAt, w.reconciled = true, s.DefinedAt(), false
	}
	if w.db == nil {
		switch err := w.disk.Borrow(func() error { return w.openFile(ctx, s) }); {
		case errors.Is(err, errAhead):
			w.publish()
			return roundPause, nil
		case schema.IsFull(err) && len(w.wanted) == 0:
			return 0, w.removeFile()
		case err != nil:
			return 0, err
		}
	}
	if w.db != nil && len(w.wanted) == 0 {
		err = w.removeFile()
	}
	if w.db == nil {
		w.trouble = ""
		w.publish()
		return idlePause, err
	}
	if !w.reconciled || slices.ContainsFunc(w.builds, (*build).isLost) {
		deletes := slices.ContainsFunc(w.builds, func(b *build) bool { return (&schema.Catalog{Views: w.wanted}).Find(b.Name) == nil })
		err := w.disk.Borrow(func() error { return w.transact(s, func() error { return w.reconcile(s) }) })
		if deletes && schema.IsFull(err) {
			return 0, w.startOver(errNoRoomToDelete)
		} else if err != nil {
			return 0, err
		}
	}
	if err := w.pauseBuilds(s); err != nil {
		return 0, err
	}
	if err := w.expirePaused(s); err != nil {
		return 0, err
	}
	if err := w.advance(ctx, s, true); err != nil {
		return 0, err
	}
	if err := w.advanceUnfinished(ctx, s); err != nil {
		return 0, err
	}
	if err := w.limitWAL(); err != nil {
		return 0, err
	}
	if pause, err = w.reclaim(ctx, s); schema.IsFull(err) {
		return 0, w.startOver(errNoRoomToDelete)
	}
	return min(pause, w.pause(s)), err
}

func (w *Writer) pause(s engine.Sight) time.Duration {
	pause := idlePause
	for _, b := range w.builds {
		if w.mayExpire(b, s) {
			return 0
		}
		if w.waits(b) {
			continue
		}
		if b.Serving && b.hasWork(s) {
			return 0
		} else if !b.Serving && (b.hasWork(s) || !w.isHeld(b, s)) {
			pause = min(pause, max(0, time.Until(w.restUntil)))
		}
	}
	return pause
}

// waits reports whether a build can do nothing for now.
func (w *Writer) waits(b *build) bool {
	return b.waitsForArchive() || w.isPaused(b) || w.waitsForPass(b)
}

// advance gives a slice of time to the builds that serve, or to the others, in one transaction.
// Those that keep up end at the same position, and a slow one holds up only its own queries.
func (w *Writer) advance(ctx context.Context, s engine.Sight, serving bool) error {
	var busy []*build
	for _, b := range w.builds {
		if b.Serving == serving && (b.hasWork(s) || !serving) && !w.waits(b) && !b.isLost() {
			busy = append(busy, b)
		}
	}
	if len(busy) == 0 {
		return nil
	}
	// Some of the engine's methods take no context, and so cannot announce a wait for the bucket.
	job := w.cores.NewJob(ctx, cores.Options{ReleaseIfStalled: busy[0].mayBeCold()})
	defer job.End()
	if err := job.Yield(); err != nil {
		return err
	}
	largest, most := busy[0], int64(0)
	work := func() error {
		for _, b := range busy {
			b.cacheBytesMax, b.successor = cacheBytes/len(w.builds), (&schema.Catalog{Views: w.wanted}).Find(b.Name).Successor(b.Layout)
			begun := time.Now()
			hasTime := func() bool {
				took := time.Since(begun)
				if took < sliceMin {
					return true
				}
				// Read the disk even if the time is up: the slice's commit is admitted by the latest reading.
				hasRoom := w.disk.Room() > w.margin(b)+nearMarginBytes
				return hasRoom && took < sliceMax/time.Duration(len(busy)) && len(w.catalogs.Nudged()) == 0
			}
			grown, err := w.charge(b.ID, func() error {
				if err := w.preparePass(b); err != nil {
					return err
				}
				return b.advanceOrWait(job.YieldingContext(), s, hasTime)
			})
			if grown > most || err != nil {
				largest, most = b, grown
			}
			if err != nil {
				return err
			}
		}
		if serving {
			return w.dropOvertaken(busy)
		}
		return w.promote(busy, s)
	}
	err := w.chargeRewrites(busy, func() error { return w.transact(s, work) })
	if schema.IsFull(err) {
		return w.undoSlice(s, largest)
	}
	return err
}

// advanceUnfinished works on the builds that do not serve yet. While appends arrive they rest as
// long as they have worked, as far as they still catch up.
func (w *Writer) advanceUnfinished(ctx context.Context, s engine.Sight) error {
	unfinished := func(b *build) bool { return !b.Serving }
	if !slices.ContainsFunc(w.builds, unfinished) || time.Now().Before(w.restUntil) {
		return nil
	}
	begun := time.Now()
	err := w.advance(ctx, s, false)
	head, _ := w.engine.Head()
	before := w.distance
	w.distance = 0
	for _, b := range w.builds {
		if unfinished(b) {
			w.distance += head - min(head, b.Position+b.Ahead)
		}
	}
	if head > s.Head() && w.distance < before {
		w.restUntil = time.Now().Add(time.Since(begun))
	}
	return err
}

// transact commits a change together with the progress of all builds, and publishes it.
func (w *Writer) transact(s engine.Sight, change func() error) error {
	if err := w.db.Run(schema.Statement{SQL: "BEGIN IMMEDIATE"}); err != nil {
		return err
	}
	if err := change(); err != nil {
		return err // closing the file rolls it back
	}
	if err := w.saveProgress(s); err != nil {
		return err
	}
	if err := w.db.Run(schema.Statement{SQL: "COMMIT"}); err != nil {
		return err
	}
	w.publish()
	return nil
}

// publish tells queries what is committed.
func (w *Writer) publish() {
	c := &schema.Catalog{Known: w.known, DefinedAt: w.definedAt, Path: w.path, Opened: w.opened, Views: slices.Clone(w.wanted)}
	for _, b := range w.builds {
		l := c.Find(b.Name)
		if l == nil {
			continue
		}
		now := &schema.Build{Layout: b.Layout, Progress: b.Progress, Changes: b.changes, Stuck: w.isPaused(b) || b.cold.status() != ""}
		l.Bytes += w.sizes.bytes[b.ID]
		l.Trouble = cmp.Or(l.Trouble, w.paused[b.ID], b.cold.status())
		if b.Serving {
			l.Serving, l.Paused, l.Refolding = now, w.isPaused(b), w.isRefolding(b)
			l.Trouble = cmp.Or(w.paused[b.ID], l.Trouble)
		} else {
			l.Next = now
		}
	}
	for i := range c.Views {
		c.Views[i].Trouble = cmp.Or(c.Views[i].Trouble, w.trouble)
	}
	w.catalogs.Publish(c)
}

// failed closes the file after an error. The next round continues with what was committed, or
// begins a new file.
func (w *Writer) failed(err error) {
	if schema.NeedsNewFile(err) {
		if err = w.startOver(err); err == nil {
			return
		}
	}
	w.trouble, w.unreported = "writing its rows failed: "+err.Error(), err
	w.readers.Exclusively(w.closeFile)
}
