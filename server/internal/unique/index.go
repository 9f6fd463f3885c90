package unique

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// Log is the part of [replication.Node] that an index needs.
type Log interface {
	Leadership() (term uint64, changed <-chan struct{}, err error)
	ReadIndex(ctx context.Context) error
	ShortOfSpace() bool
}

// Options configure an [Index]. All are required.
type Options struct {
	Engine *engine.Engine
	Log    Log
	Disk   Disk
	Now    func() time.Time
	Logger *slog.Logger

	// Sources returns the folds with unique constraints, and the position of [engine.Engine.Protections].
	Sources func() ([]Source, firn.Position)
}

// Index has a build for each fold with unique constraints. Without such folds it has no files.
type Index struct {
	o       Options
	purging sync.Mutex

	mu      sync.Mutex
	files   *files             // only the task changes it and the next three
	builds  map[BuildID]*build // never changed, only replaced
	defined firn.Position      // of the definitions that the builds are for
	broken  error              // why the files were discarded, until there are new ones
	changed chan struct{}      // closed and replaced when these change, or a build's status
}

// New returns an index that does nothing until its task runs.
func New(o Options) *Index { return &Index{o: o, changed: make(chan struct{})} }

// Task must not run while that of another index on the same directory does.
func (x *Index) Task() task.Task {
	// Replica task: Keeps the index of [unique values](../reference/constraints.md#unique-values) up to date.
	// If it fails: Appends that claim a value may get `unavailable` while this node leads.
	return task.Task{
		Name: "index-unique", Step: x.step, Close: x.close, Retry: sleep.Constant(retryPause),
		Warning: "the index of unique values is not making progress",
	}
}

func (x *Index) step(ctx context.Context) (task.Next, error) {
	model := x.o.Engine.ModelAt()
	next := task.When(func(ctx context.Context) error { return x.o.Engine.WaitModel(ctx, model) })
	sources, defined := x.o.Sources()
	if x.files != nil {
		if err := x.files.failure(); err != nil {
			return next, x.discard(err)
		}
	}
	if len(sources) == 0 {
		return next, x.removeAll(defined)
	}
	if err := x.reconcile(ctx, sources, defined); err != nil {
		return next, x.discard(err)
	}
	return next.OrAfter(retryPause), errors.Join(x.files.flushIfDue(), x.Failure())
}

// discard removes files that cannot be used. The next step builds them again.
func (x *Index) discard(why error) error {
	x.o.Logger.Warn("rebuilding the index of unique values", "repair", "unique-index", "reason", why)
	x.mu.Lock()
	x.broken = fmt.Errorf("its files are built again: %w", why)
	x.mu.Unlock()
	return errors.Join(x.broken, x.removeAll(0))
}

func (x *Index) removeAll(defined firn.Position) error {
	x.close()
	if x.o.Disk.exists() {
		if err := x.o.Disk.remove(x.o.Disk.Dir); err != nil {
			return err
		}
	}
	x.replace(nil, nil, defined)
	return nil
}

// reconcile starts and removes builds, so that there is one for each source.
func (x *Index) reconcile(ctx context.Context, sources []Source, defined firn.Position) error {
	if x.files != nil && x.defined == defined {
		return nil
	}
	if x.files == nil {
		opened, err := openFiles(x.o.Disk)
		if err != nil {
			return err
		}
		x.replace(opened, nil, 0)
	}
	wanted := map[BuildID]*build{}
	for _, s := range sources {
		b := x.builds[s.ID]
		if b != nil && b.Meaning != s.Meaning {
			b.stop() // before another writes its keys
		}
		if b == nil || b.Meaning != s.Meaning {
			b = x.start(ctx, s)
		}
		wanted[s.ID] = b
	}
	before := x.builds
	x.replace(x.files, wanted, 0)
	for id, b := range before {
		if wanted[id] == nil {
			b.stop()
		}
	}
	stored, err := x.files.builds()
	for _, id := range stored {
		if err == nil && wanted[id] == nil {
			err = x.files.write(id.removal())
		}
	}
	if err == nil {
		x.replace(x.files, wanted, defined)
	}
	return err
}

func (x *Index) start(ctx context.Context, s Source) *build {
	b := &build{Source: s, index: x, files: x.files, started: time.Now(), hurry: make(chan struct{}, 1)}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() { b.run(ctx) })
	b.stop = func() {
		cancel()
		running.Wait()
	}
	return b
}

func (x *Index) close() {
	files, builds := x.files, x.builds
	x.replace(nil, nil, 0)
	for _, b := range builds {
		b.stop()
	}
	if files != nil {
		_ = files.close() // what it has not flushed is computed again
	}
}

func (x *Index) replace(f *files, builds map[BuildID]*build, defined firn.Position) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.files, x.builds, x.defined = f, builds, defined; defined > 0 {
		x.broken = nil
	}
	x.signal()
}

func (x *Index) publish(b *build, s status) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if b.status = s; s.complete && s.position >= b.wanted {
		b.wanted = 0
	}
	x.signal()
}

// behindSince returns when the builds of some claims began to keep a claim waiting, which may be now.
func (x *Index) behindSince(claims []Claim, wanted firn.Position) time.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	now := time.Now()
	since := now
	for _, claim := range claims {
		b := x.builds[claim.Build]
		if b == nil || b.status.complete && b.status.position >= wanted {
			continue
		}
		if b.wanted == 0 {
			b.wanted, b.wantedAt = wanted, now
		}
		if b.wantedAt.Before(since) {
			since = b.wantedAt
		}
	}
	return since
}

// Unbuilt returns the number of builds that have been scanning streams for longer than claims wait.
// It leaves out those that are failing.
func (x *Index) Unbuilt() (n int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, b := range x.builds {
		if !b.status.complete && b.status.err == nil && time.Since(b.started) > Patience {
			n++
		}
	}
	return n
}

// Failure returns the errors of the builds that are failing.
func (x *Index) Failure() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	failures := []error{x.broken}
	for _, b := range slices.SortedFunc(maps.Values(x.builds), func(a, b *build) int { return cmp.Compare(a.Fold, b.Fold) }) {
		failures = append(failures, b.failure())
	}
	return errors.Join(failures...)
}

// signal needs mu.
func (x *Index) signal() {
	close(x.changed)
	x.changed = make(chan struct{})
}

// find returns a build with its status, which is zero if there is none.
func (x *Index) find(id BuildID) (*build, status) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if b := x.builds[id]; b != nil {
		return b, b.status
	}
	return nil, status{}
}

// IsBuilt reports whether a build has scanned all streams.
func (x *Index) IsBuilt(id BuildID) bool {
	_, s := x.find(id)
	return s.complete
}

// await waits until done, which runs under mu, returns true.
func (x *Index) await(ctx context.Context, done func() bool) error {
	for {
		x.mu.Lock()
		isDone, changed := done(), x.changed
		x.mu.Unlock()
		if isDone {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// reaches needs Index.mu. It ends the pause of a build that does not cover a position.
func (b *build) reaches(position firn.Position) bool {
	if b.status.position >= position {
		return true
	}
	select {
	case b.hurry <- struct{}{}:
	default:
	}
	return false
}

// Purge removes from the files the digests of all values that streams have lost before the call.
func (x *Index) Purge(ctx context.Context) error {
	x.purging.Lock()
	defer x.purging.Unlock()
	_, defined := x.o.Sources()
	head, _ := x.o.Engine.Head()
	if !x.o.Disk.exists() {
		return nil
	}
	var files *files
	var failure error
	err := x.await(ctx, func() bool {
		behind := slices.DeleteFunc(slices.Collect(maps.Values(x.builds)), func(b *build) bool { return b.reaches(head) })
		for _, b := range behind {
			failure = errors.Join(failure, b.failure())
		}
		files = x.files
		return failure != nil || x.defined >= defined && len(behind) == 0
	})
	if err != nil || failure != nil || files == nil {
		return errors.Join(err, failure)
	}
	return files.rewrite(ctx)
}
