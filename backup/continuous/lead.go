package continuous

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// lead is what the tasks of a leader share in one term.
type lead struct {
	*env
	backer *Backer
	term   uint64
	store  *Store          // set by begin, before the other tasks start
	woken  chan struct{}   // wakes the maintainer
	drops  chan chan error // asks it to drop all backups
	ended  chan struct{}

	// What the archiver tells the collector.
	uploads       *uploads
	collectWanted atomic.Bool // objects were retired
	sweepWanted   atomic.Bool // an upload was left in the bucket

	recheck atomic.Bool // the erasures in the bucket are to be listed again

	rules atomic.Pointer[bucket.Rules] // as last read; nil: not in this term

	mu         sync.Mutex
	begun      bool
	known      inventory
	listed     bool             // known has what earlier leaders have uploaded
	meanwhile  *inventory       // what is uploaded while the bucket is being listed
	points     map[string]Point // of the bases at which spans begin
	failures   [parts]error
	diverged   error // ends the uploads
	baseWanted bool
	abandon    context.CancelFunc // ends the base that is being taken
}

// The parts of a lead that can fail.
const (
	shipping = iota
	maintaining
	archiving // and those after it concern the archive
	collecting
	lacking
	parts
)

func (l *lead) run(ctx context.Context) {
	const warning = "the backup to the bucket has trouble"
	reportShipping := func(err error) { l.setFailure(shipping, err) }
	l.Tasks.Run(ctx, task.Term, task.Task{
		Name: "backup-open", Retry: sleep.Backoff{Min: l.Every, Max: retryMax}, Warning: warning, Report: reportShipping,
		Step: func(ctx context.Context) (task.Next, error) { return task.Done(), l.begin(ctx) },
	})
	if ctx.Err() != nil {
		return
	}
	l.Tasks.Run(ctx, task.Term,
		task.Task{Name: "backup-log", Step: newShipper(l).step, Retry: sleep.Backoff{Min: 2 * l.Every, Max: retryMax}, Warning: warning, Report: reportShipping},
		task.Task{Name: "backup-maintain", Step: newMaintainer(l).step, Warning: "the maintenance of the bucket has trouble"},
		task.Task{Name: "backup-rules", Step: (&rulesWatcher{lead: l}).step},
		task.Task{Name: "archive-upload", Step: newArchiver(l).step, Retry: l.retry(), Warning: "the archive has trouble", Report: func(err error) { l.setFailure(archiving, err) }},
	)
}

func (l *lead) publish(edit func(*report)) { l.backer.publish(l.term, edit) }

// uploaded returns the index up to which the bucket needs no entry. It changes only under l.mu,
// together with l.known.
func (l *lead) uploaded() uint64 { return l.backer.newestReport().Uploaded }

// setUploaded needs l.mu.
func (l *lead) setUploaded(index uint64) {
	l.publish(func(r *report) {
		r.Uploaded = index
		l.describe(r)
	})
}

// change changes the lead's state, and makes the report say so.
func (l *lead) change(do func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do()
	l.publish(l.describe)
}

// describe writes the lead's state into a report. It needs l.mu.
func (l *lead) describe(r *report) {
	r.Trouble, r.Archive.Trouble = firstMessage(l.failures[:archiving]...), firstMessage(l.failures[archiving:]...)
	if !l.listed {
		r.Upload = later(r.Upload, l.known.upload)
		return
	}
	found, _ := l.known.survey(func(b Base) (Point, error) {
		if p, known := l.points[b.Name]; known {
			return p, nil
		}
		return Point{}, firn.ErrDamaged // which leaves it out
	})
	r.Upload, r.Stranded, r.Spans, r.Base = found.Upload, found.Stranded, found.Spans[max(0, len(found.Spans)-spansShown):], time.Time{}
	if len(found.Bases) > 0 {
		r.Base = l.known.newest().Taken
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// setFailure records the result of a part's last step for the status.
func (l *lead) setFailure(part int, err error) { l.change(func() { l.failures[part] = err }) }

func (l *lead) failure(part int) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failures[part]
}

// firstMessage returns the text of the first error that is not nil; "" if there is none.
func firstMessage(errs ...error) string {
	if err := cmp.Or(errs...); err != nil {
		return err.Error()
	}
	return ""
}

// checkNotDiverged returns an error once another cluster was seen to write to this history.
func (l *lead) checkNotDiverged() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.diverged
}

// begin opens the history, and finds where its log ends.
func (l *lead) begin(ctx context.Context) (err error) {
	for {
		if err := l.replica.ReadIndex(ctx); err != nil {
			return err
		}
		if _, history := l.Engine.Identity(); !firn.ID(history).IsZero() {
			break
		}
		if err := sleep.For(ctx, 10*time.Millisecond); err != nil { // the cluster is being founded
			return err
		}
	}
	cluster, history := l.Engine.Identity()
	if l.store, err = Create(ctx, l.Bucket, cluster, history); err != nil {
		return err
	}
	end, err := l.findEnd(ctx)
	if err != nil {
		return err
	}
	if end == 0 { // the first base will have all before
		end = l.Engine.Mark().Index
	}
	l.change(func() {
		l.begun = true
		l.setUploaded(end)
	})
	return nil
}

// findEnd returns the last index that the bucket has; 0 if it has none. The error is an
// ErrConflict if the bucket has entries that are not this cluster's.
func (l *lead) findEnd(ctx context.Context) (uint64, error) {
	bases, err := l.store.Bases(ctx)
	if err != nil {
		return 0, err
	}
	// Listing all of the log takes long, so it begins where the end probably is.
	uploaded := l.uploaded()
	starts, end := []uint64{0, max(uploaded, 1) - 1}, uint64(0)
	for _, b := range bases {
		starts, end = append(starts, b.Index), b.Index
	}
	slices.Sort(starts)
	var newest logObject
	for _, start := range slices.Backward(slices.Compact(starts)) {
		for o, err := range l.store.logAfter(ctx, start) {
			if err != nil {
				return 0, err
			}
			newest = o
		}
		if newest.last > 0 {
			break
		}
	}
	if err := l.replica.ReadIndex(ctx); err != nil { // else a later leader may have uploaded it
		return 0, err
	}
	if max(end, newest.last) > l.Engine.Mark().Index {
		return 0, l.errDiverged()
	}
	if newest.last == 0 {
		return end, nil
	}
	return l.compare(ctx, &newest)
}

// compare checks that an object ends with this cluster's entry, if the log still has that. It
// returns the index after which to continue.
func (l *lead) compare(ctx context.Context, o *logObject) (uint64, error) {
	own, _, err := l.replica.Command(o.last)
	if errors.Is(err, firn.ErrNotFound) {
		return o.last, nil
	} else if err != nil {
		return 0, err
	}
	entries, _, err := l.store.getLog(ctx, o)
	if errors.Is(err, firn.ErrDamaged) {
		l.change(func() { l.baseWanted = true })
		l.Logger.Warn("the bucket gets a new base", "reason", err)
		return o.last, nil
	} else if err != nil {
		return 0, err
	}
	if theirs := entries[len(entries)-1]; theirs.Term != own.Term || !bytes.Equal(theirs.Data, own.Data) {
		return 0, l.errDiverged()
	}
	return o.last, nil
}

func (l *lead) errDiverged() error {
	return firn.Errorf(firn.ErrConflict, "%s has entries of history %v that this cluster does not have: another cluster was started from a copy of its disks, or this one from an older copy. "+
		"Nothing is written there; give this cluster another prefix. To copy a cluster use firn restore, which begins a new history", l.Bucket, l.store.ID)
}
