// Package kurrent imports a running KurrentDB or EventStoreDB.
//
// It surveys the streams' metadata (survey.go), copies $all in atomic batches that end with
// the import's progress (copy.go, progress.go), and reads each stream on both sides to
// compare them (compare.go). The cut-over compares only what has changed since (cutover.go).
// Each page of $all shows that the source still has the same log (identity.go).
package kurrent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

const (
	pollInterval = 100 * time.Millisecond
	quietWait    = time.Second // a longer wait is explained, and a longer silence allows the cut-over
)

// Options are the settings of an import.
type Options struct {
	importer.Options
	URL       string
	Password  string // if the URL has none
	IgnoreACL bool
}

// copier is a store that takes copies. A dry run needs none.
type copier interface {
	Copy(context.Context, ...wire.CopyPart) (firn.Position, error)
}

// run is one run of an import.
type run struct {
	Options
	db      firn.Store
	copier  copier // the same store
	source  *source
	patient bool // wait for both sides without a time limit
	began   time.Time

	progress progress // with the batch
	stored   progress
	revision firn.Revision // of the next progress
	resumed  bool
	origin   kurrentdb.Positions
	foreign  map[string]bool // the streams that the store had before the import
	metadata map[string]*streamMetadata
	streams  map[string]copiedStream

	batch   batch
	latest  time.Time        // of the events read so far
	taken   int              // events and changes in this run
	skipped map[string]tally // events of system streams, by kind
	result  importer.Result

	unchecked     map[string]firn.Revision // streams to compare, and from where; nil: all
	compareAll    bool                     // the next check lists all streams again
	watched       firn.Position            // what was written in Firn up to here is compared, or in unchecked
	removedCursor position                 // the last one at which the source had no event

	// Comparisons run at the same time, and change only these.
	showing    sync.Mutex
	waiting    atomic.Bool // the user knows that a call is being retried
	noCaughtUp atomic.Bool // the source does not say when a subscription has caught up
}

// Import copies what is not copied yet and compares both sides. If it gets that far, there
// is a result, even together with an error.
//
// With o.Follow, it follows the source until ctx ends. Then it cuts over: it copies the rest,
// and fails if the source is still written to.
func Import(ctx context.Context, db firn.Store, o Options) (*importer.Result, error) {
	a, err := parseAddress(o.URL)
	if err != nil {
		return nil, err
	}
	a.password, o.Name = cmp.Or(a.password, o.Password), cmp.Or(o.Name, "kurrentdb")
	r := &run{
		Options: o, db: db, metadata: map[string]*streamMetadata{}, streams: map[string]copiedStream{}, skipped: map[string]tally{},
		source: &source{address: a, timeout: o.Timeout, host: a.hosts[0], connections: map[string]*grpc.ClientConn{}},
	}
	defer r.source.close()
	if r.copier, _ = db.(copier); r.copier == nil && !o.DryRun {
		return nil, firn.Errorf(firn.ErrUnsupported, "this store cannot keep another store's revisions")
	}
	for _, step := range []func(context.Context) error{r.readProgress, r.checkSource, r.checkForeign, r.readStreams, r.survey} {
		if err := r.retry(ctx, step); err != nil {
			return nil, err
		}
	}
	r.began, r.patient = time.Now(), o.Follow
	var end outcome
	if err = r.catchUp(ctx); err == nil && !o.DryRun {
		end, err = r.finish(ctx)
	}
	if err != nil {
		return nil, r.stopped(err)
	}
	return r.report(end)
}

func (r *run) stopped(err error) error {
	where := "stopped after " + count(r.stored.Events, "event")
	if isPassing(err) || errors.Is(err, context.Canceled) {
		return importer.Stopped{Where: where, Err: err}
	}
	return fmt.Errorf("%s: %w", where, err)
}

// retry repeats a call while a side is unavailable, until nothing was read for Timeout.
func (r *run) retry(ctx context.Context, call func(context.Context) error) error {
	err := call(ctx)
	for failed, read := time.Now(), r.progress.Read; isPassing(err); err = call(ctx) {
		switch waited := time.Since(failed); {
		case r.progress.Read > read:
			failed, read = time.Now(), r.progress.Read
		case waited > r.Timeout && !r.patient:
			return fmt.Errorf("%w; increase --timeout to wait longer", err)
		case waited > quietWait && r.waiting.CompareAndSwap(false, true):
			defer r.waiting.Store(false)
			r.notef("waiting: %v", err)
		}
		if sleep.For(ctx, pollInterval) != nil {
			return ctx.Err()
		}
	}
	return err
}

func isPassing(err error) bool {
	e, ok := errors.AsType[*firn.Error](err)
	return ok && e.Retry() != firn.RetryNo || errors.Is(err, context.DeadlineExceeded)
}
