package views

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/snapshot"
)

// Options connect the views with their node. All are required.
type Options struct {
	Engine *engine.Engine
	Dir    string // for the files; "": a temporary directory

	WatchesMax int
	WatchBytes int64 // of memory, for the answers that their clients have not taken
	WatchFiles int   // for those that do not fit; 0: no limit

	// Definitions returns the views, and what they depend on, as of a position.
	Definitions func(at firn.Position) ([]Source, Shapes, error)

	// CatchUp returns once the engine has applied all that the cluster has committed.
	CatchUp func(context.Context) error

	// Ended is called after each query, and after each run of a watch's query. It may be nil.
	Ended func(Ended)

	Cores  *cores.Scheduler
	Tasks  *task.Runner
	Disk   Disk
	Now    func() time.Time
	Logger *slog.Logger
}

// Source is the definition of a view as the cluster stores it.
type Source struct {
	Name    string
	Version uint64
	Text    []byte
	Rebuild string // identifies the last request to rebuild it

	Inherited bool // see [Definition.Inherited]
}

// Shapes has the folds and upcasters as of one position.
type Shapes interface {
	Fold(name string) (*snapshot.Declared, error)

	// Upcasters and Tags identify what Upcast does to the events of a category, and to tags.
	Upcasters(category string) (string, error)
	Tags() string

	// TagsPending reports whether rules for tags wait to come into force.
	TagsPending() bool

	// LeadsTo reports whether a step gives events the type and version that a stored one has.
	LeadsTo(e *firn.Event) bool

	// Upcast gives an event its shape, or sets its Fault. An error is not the event's fault.
	Upcast(ctx context.Context, e *firn.Event) error
}

// Views is the views of one replica. Its methods are safe for concurrent use, and need
// [Views.Run] to be running.
type Views struct {
	Options
	temp    *tempFiles
	readers readers
	watches watches
	spool   *spool

	quickTurns, otherTurns turns // of the watches

	catalog atomic.Pointer[catalog]
	nudged  chan struct{} // somebody waits for the writer
	jobs    chan func(*writer)

	running context.Context // ends before Run returns
	stop    context.CancelFunc
	timeMax time.Duration // of a query

	making  sync.Mutex
	tempDir string // used if Dir is empty; guarded by making
}

// New returns the views of a replica. It touches no file.
func New(o Options) *Views {
	v := &Views{Options: o, nudged: make(chan struct{}, 1), jobs: make(chan func(*writer)), timeMax: queryTimeMax}
	v.running, v.stop = context.WithCancel(context.Background())
	v.temp = registerTempFiles(v.makeDir, o.Disk)
	v.readers = newReaders()
	v.watches = watches{max: o.WatchesMax, groups: map[watchKey][]*watchGroup{}}
	v.quickTurns.free, v.otherTurns.free = turnsMax, turnsMax
	v.spool = newSpool(o.WatchBytes, cmp.Or(o.WatchFiles, math.MaxInt), v.makeDir, func(bytes int64) bool { return v.temp.disk.admit(bytes, buildMarginBytes) == nil })
	v.catalog.Store(&catalog{replaced: make(chan struct{})})
	return v
}

// Run keeps the rows up to date until ctx ends. It then ends the queries, and closes the files.
func (v *Views) Run(ctx context.Context) {
	context.AfterFunc(ctx, v.stop) // the writer may be waiting for queries
	w := &writer{Views: v}
	step := func(ctx context.Context) (task.Next, error) {
		v.readers.beginWriting()
		defer v.readers.endWriting()
		return w.step(ctx)
	}
	v.Tasks.Run(ctx, task.Replica, task.Task{Name: "views", Step: step, Warning: "views make no progress", Level: slog.LevelError})
	v.stop()
	v.readers.exclusively(w.closeFile)
	v.temp.unregister()
	if dir := v.dir(); v.Dir == "" && dir != "" {
		if err := os.RemoveAll(dir); err != nil {
			v.Logger.Warn("the temporary directory of views could not be removed", "error", err)
		}
	}
}

// dir returns the directory of the files; "" if none was needed yet.
func (v *Views) dir() string {
	if v.Dir != "" {
		return v.Dir
	}
	v.making.Lock()
	defer v.making.Unlock()
	return v.tempDir
}

func (v *Views) makeDir() (_ string, err error) {
	if v.Dir != "" {
		return v.Dir, os.MkdirAll(v.Dir, 0o700)
	}
	v.making.Lock()
	defer v.making.Unlock()
	if v.tempDir == "" {
		v.tempDir, err = os.MkdirTemp("", "firn-views-")
	}
	return v.tempDir, err
}

// nudge makes the writer begin a round at once.
func (v *Views) nudge() {
	select {
	case v.nudged <- struct{}{}:
	default:
	}
}

// do runs a job between two rounds of the writer.
func (v *Views) do(ctx context.Context, job func(*writer) error) error {
	done := make(chan error, 1)
	write := func(w *writer) {
		v.readers.beginWriting()
		defer v.readers.endWriting()
		done <- guarded(func() error { return job(w) })
	}
	v.nudge()
	select {
	case v.jobs <- write:
		return <-done
	case <-v.running.Done():
		return errStopped()
	case <-ctx.Done():
		return ctx.Err()
	}
}

func errStopped() error {
	return firn.Errorf(firn.ErrUnavailable, "this node is stopping, or being set up from an image; ask another node")
}
