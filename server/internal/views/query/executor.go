package query

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/schema"
)

// Options connect an executor with its node. All are required unless they say otherwise.
type Options struct {
	Engine   *engine.Engine
	Files    *schema.Files
	Catalogs *schema.Publisher
	Readers  *Readers

	TimeMax     time.Duration // of a query that asks for no other limit
	LongTimeMax time.Duration // that a query can ask for
	WatchesMax  int
	WatchBytes  int64 // of memory, for the answers that their clients have not taken
	WatchFiles  int   // for those that do not fit; 0: no limit

	// CatchUp returns once the engine has applied all that the cluster has committed.
	CatchUp func(context.Context) error
	// ReportCorruption is called, on a new goroutine, when the file of a catalog cannot be used.
	ReportCorruption func(*schema.Catalog, error)
	// Ended is called after each query, and after each run of a watch's query.
	Ended func(Ended)

	Cores *cores.Scheduler
	Now   func() time.Time
}

// Executor answers the queries, watches and feeds of one node. It is safe for concurrent use.
type Executor struct {
	engine   *engine.Engine
	files    *schema.Files
	catalogs *schema.Publisher
	readers  *Readers
	cores    *cores.Scheduler
	running  context.Context

	timeMax, longTimeMax time.Duration

	catchUp          func(context.Context) error
	reportCorruption func(*schema.Catalog, error)
	ended            func(Ended)
	now              func() time.Time

	watches                watches
	spool                  *spool
	quickTurns, otherTurns turns
}

// NewExecutor touches no file. All queries and watches end when running does.
func NewExecutor(running context.Context, o Options) *Executor {
	hasRoom := func(bytes int64) bool { return o.Files.Disk().Admit(bytes, schema.BuildMarginBytes) == nil }
	return &Executor{
		engine: o.Engine, files: o.Files, catalogs: o.Catalogs, readers: o.Readers,
		cores: o.Cores, running: running, timeMax: o.TimeMax, longTimeMax: o.LongTimeMax,
		catchUp: o.CatchUp, reportCorruption: o.ReportCorruption, ended: o.Ended, now: o.Now,

		watches:    watches{max: o.WatchesMax, groups: map[watchKey][]*watchGroup{}},
		spool:      newSpool(o.WatchBytes, cmp.Or(o.WatchFiles, math.MaxInt), o.Files.MakeDir, hasRoom),
		quickTurns: turns{free: turnsMax},
		otherTurns: turns{free: turnsMax},
	}
}

// current returns a catalog that has the definitions which the engine has now.
func (x *Executor) current(ctx context.Context) (*schema.Catalog, error) {
	return x.catalogs.AwaitDefinitions(ctx, x.engine.Sight(time.Time{}).DefinedAt())
}
