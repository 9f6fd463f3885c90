package views

import (
	"context"
	"log/slog"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/query"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/writer"
)

// These are variables for tests.
var (
	queryTimeMax       = firn.SQLTimeMax
	tempBytesMax int64 = 1 << 30 // see [schema.Files.TempBytesMax]
	changesKept  int64 = 100_000 // see [writer.Options]
	sorting            = writer.DefaultSorting
)

// Options connect the views with their node. All are required.
type Options struct {
	Engine *engine.Engine
	Dir    string // for the files; "": a temporary directory

	QueryTimeMax time.Duration // the longest time limit that a query can ask for

	WatchesMax int
	WatchBytes int64 // of memory, for the answers that their clients have not taken
	WatchFiles int   // for those that do not fit; 0: no limit

	// Definitions returns the views, and what they depend on, as of a position.
	Definitions func(at firn.Position) ([]definition.Source, definition.Shapes, error)

	// CatchUp returns once the engine has applied all that the cluster has committed.
	CatchUp func(context.Context) error

	// Ended is called after each query, and after each run of a watch's query.
	Ended func(query.Ended)

	Cores  *cores.Scheduler
	Tasks  *task.Runner
	Disk   schema.Disk
	Now    func() time.Time
	Logger *slog.Logger
}

// Views is the views of one replica. Its methods are safe for concurrent use, and need
// [Views.Run] to be running.
type Views struct {
	*query.Executor
	writer *writer.Writer
	files  *schema.Files

	engine *engine.Engine
	tasks  *task.Runner
	logger *slog.Logger
	stop   context.CancelFunc // ends all queries, and all waits for the writer
}

// New returns the views of a replica. It touches no file.
func New(o Options) *Views {
	running, stop := context.WithCancel(context.Background())
	files := schema.NewFiles(o.Dir, o.Disk, tempBytesMax)
	catalogs := schema.NewPublisher(running.Done())
	readers := query.NewReaders()
	w := writer.New(running, writer.Options{
		Engine: o.Engine, Files: files, Catalogs: catalogs, Readers: readers,
		Definitions: o.Definitions, CatchUp: o.CatchUp, ChangesKept: changesKept, Sorting: sorting,
		Cores: o.Cores, Now: o.Now, Logger: o.Logger,
	})
	executor := query.NewExecutor(running, query.Options{
		Engine: o.Engine, Files: files, Catalogs: catalogs, Readers: readers,
		TimeMax: queryTimeMax, LongTimeMax: o.QueryTimeMax,
		WatchesMax: o.WatchesMax, WatchBytes: o.WatchBytes, WatchFiles: o.WatchFiles,
		CatchUp: o.CatchUp, ReportCorruption: w.ReportCorruption, Ended: o.Ended,
		Cores: o.Cores, Now: o.Now,
	})
	return &Views{Executor: executor, writer: w, files: files, engine: o.Engine, tasks: o.Tasks, logger: o.Logger, stop: stop}
}

// Engine returns the store from which the rows are derived.
func (v *Views) Engine() *engine.Engine { return v.engine }

// Run keeps the rows up to date until ctx ends. It then ends the queries, and closes the files.
func (v *Views) Run(ctx context.Context) {
	context.AfterFunc(ctx, v.stop) // the writer may be waiting for queries
	// Replica task: Keeps the rows of [views](../guides/views.md) up to date.
	// If it fails: At least one view is missing or out of date on this node.
	v.tasks.Run(ctx, task.Replica, task.Task{Name: "views", Step: v.writer.Step, Warning: "views are not making progress", Level: slog.LevelError})
	v.stop()
	v.writer.Close()
	if err := v.files.Close(); err != nil {
		v.logger.Warn("the temporary directory of views could not be removed", "error", err)
	}
}

// Check builds a view in a temporary file, for a few seconds. It counts as a query.
func (v *Views) Check(ctx context.Context, d *definition.Definition, shapes definition.Shapes) (firn.ViewCheck, error) {
	p, err := definition.NewPlan(d, shapes, "")
	if err != nil {
		return firn.ViewCheck{}, err
	}
	var found firn.ViewCheck
	err = v.RunTrial(ctx, d.Name, func(ctx context.Context) (err error) {
		found, err = v.writer.Try(ctx, p)
		return err
	})
	if err != nil {
		return firn.ViewCheck{}, err
	}
	return found, nil
}

// Verify reads the file for as long as a query may take, and folds random rows again. It returns
// what was wrong; the views are then built again.
func (v *Views) Verify(ctx context.Context) (faults []string, _ error) {
	if faults := v.CheckFile(ctx); len(faults) > 0 {
		return faults, nil
	}
	return v.writer.Verify(ctx)
}

// Purge removes scavenged and erased content from the files; see [writer.Writer.Purge].
func (v *Views) Purge(ctx context.Context, through firn.Position) error {
	return v.writer.Purge(ctx, through)
}

// Discard removes the rows of all views; see [writer.Writer.Discard].
func (v *Views) Discard(ctx context.Context) error { return v.writer.Discard(ctx) }
