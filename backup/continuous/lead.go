package continuous

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// lead is what the tasks of a leader share in one term. Its bucket is fenced by its owner.
type lead struct {
	*env
	backer   *Backer
	owner    *owner
	location *location
	stop     context.CancelFunc
	term     uint64
	store    *Store          // set by begin, before the other tasks start
	woken    chan struct{}   // wakes the maintainer
	drops    chan chan error // asks it to drop all backups
	ended    chan struct{}

	endsMarked int       // only the shipper uses it
	aliveAt    time.Time // of the last sign of life; only watchOwnership uses it

	// What the archiver tells the collector.
	uploads       *uploads
	collectWanted atomic.Bool // objects were retired
	sweepWanted   atomic.Bool // an upload was left in the bucket

	basesSerial atomic.Uint64 // grows, under mu, when the leader adds or removes a base

	rules         atomic.Pointer[bucket.Rules] // as last read; nil: not in this term
	refusedProbe  atomic.Pointer[refusedProbe]
	failedRemoval atomic.Pointer[error]

	mu         sync.Mutex
	begun      bool
	known      inventory
	listed     bool             // known has what earlier leaders have uploaded
	points     map[string]Point // of the bases that are intact
	failures   [parts]error
	baseWanted string             // why; "": none is
	abandon    context.CancelFunc // ends the base that is being taken

	// What the checker is told.
	sent          []logObject // since the last check
	expiredBefore Base        // earlier bases are removed on purpose

	// What it has found.
	barred    error           // the prefix has become that of another cluster or key
	unfitBase string          // why the newest base needs a successor
	faulty    map[string]bool // the names of objects; replaced, never changed
}

// The parts of a lead that can fail.
const (
	owning = iota
	shipping
	maintaining
	archiving // and those after it concern the archive
	unreadable
	collecting
	lacking
	parts
)

func (l *lead) run(ctx context.Context) {
	const warning = "the backup to the bucket failed"
	reportShipping := func(err error) { l.setFailure(shipping, err) }
	// Term task: Verifies that the history in the bucket belongs to this cluster, and finds the end of its log.
	// If it fails: Nothing is uploaded.
	l.Tasks.Run(ctx, task.Term, task.Task{
		Name: "backup-open", Retry: sleep.Backoff{Min: l.Every, Max: retryMax}, Warning: warning, Report: reportShipping,
		Step: func(ctx context.Context) (task.Next, error) { return task.Done(), l.begin(ctx) },
	})
	if ctx.Err() != nil {
		return
	}
	l.Tasks.Run(ctx, task.Term,
		// Term task: Repeats the verification of `backup-open`, records the bucket's settings, and leaves a sign of life.
		// If it fails: Nothing is uploaded or deleted.
		task.Task{Name: "backup-ownership", Step: l.watchOwnership(), Retry: l.retry(), Warning: warning, Report: func(err error) { l.setFailure(owning, err) }},
		// Term task: Uploads new log entries and erasures. If it fails: The backup falls behind.
		task.Task{Name: "backup-log", Step: newShipper(l).step, Retry: sleep.Backoff{Min: 2 * l.Every, Max: retryMax}, Warning: warning, Report: reportShipping},
		l.checkTask(),
		// Term task: Takes base backups, and deletes expired objects.
		// If it fails: Restores take longer, and the bucket grows.
		task.Task{Name: "backup-maintain", Step: newMaintainer(l).step, Warning: "bucket maintenance failed"},
		// Term task: Reads the bucket's lifecycle rules and versioning settings every minute, and tests whether it deletes
		// objects.
		// If it fails: The advice in the bucket status reports that they cannot be read.
		task.Task{Name: "backup-rules", Step: (&rulesWatcher{lead: l}).step},
		// Term task: Uploads layers to the archive. If it fails: The layers stay on the nodes' disks.
		task.Task{Name: "archive-upload", Step: newArchiver(l).step, Retry: l.retry(), Warning: "archiving failed", Report: func(err error) { l.setFailure(archiving, err) }},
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
	r.Claim, r.Objection = l.owner.currentClaim(), firstMessage(l.owner.objection())
	isUnopened := !l.begun && errors.Is(l.failures[shipping], firn.ErrInvalid)
	if l.owner.refused() != nil || l.barred != nil || isUnopened { // what the bucket has is not known to be this cluster's
		r.Upload, r.Base, r.Spans = time.Time{}, time.Time{}, nil
		return
	}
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
	for _, b := range found.Bases {
		if _, isIntact := l.points[b.Name]; isIntact {
			r.Base = b.Taken
		}
	}
	r.Stranded = r.Stranded || len(found.Bases) > 0 && !l.isRestorable(r.Uploaded)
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

// permit returns an error unless the leader may change the bucket at this moment.
func (l *lead) permit(ctx context.Context) error {
	l.mu.Lock()
	barred := l.barred
	l.mu.Unlock()
	if barred != nil {
		return barred
	}
	return l.owner.permit(ctx)
}

// checkAlone asks the bucket whether the history is still this cluster's alone.
func (l *lead) checkAlone(ctx context.Context) error {
	_, err := l.owner.prove(ctx)
	return err
}

func (l *lead) hasBegun() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.begun
}

// openHistory opens the cluster's history, and begins it if it is not there. It calls check before
// it writes anything.
func (e *env) openHistory(ctx context.Context, check func(context.Context) error) (*Store, error) {
	for {
		if err := e.replica.ReadIndex(ctx); err != nil {
			return nil, err
		}
		if e.Engine.ClusterVersion() >= command.VersionMin {
			break
		}
		if err := sleep.For(ctx, 10*time.Millisecond); err != nil { // the cluster is being founded or upgraded
			return nil, err
		}
	}
	if err := e.checkFlags(); err != nil {
		return nil, err
	}
	if err := check(ctx); err != nil {
		return nil, err
	}
	cluster, history := e.Engine.Identity()
	return Create(ctx, e.Bucket, cluster, history)
}

// checkLocation precedes the leader's first write to the bucket.
func (l *lead) checkLocation(ctx context.Context) error {
	if err := l.checkFounding(ctx); err != nil {
		return err
	}
	if err := l.checkNotDeleted(ctx); err != nil {
		return err
	}
	return l.location.checkMarker(ctx)
}

// begin proves that the history is this cluster's, and finds where its log ends.
func (l *lead) begin(ctx context.Context) (err error) {
	if l.owner.refused() == nil {
		if l.owner.store, err = l.backer.openHistory(ctx, l.checkLocation); err != nil {
			return err
		}
	}
	end, err := l.owner.prove(ctx)
	if err != nil {
		return err
	}
	if err := l.rememberSettings(ctx); err != nil {
		return err
	}
	if l.owner.corrupt != nil {
		l.wantBase("the record of the history's owner is corrupt")
		l.Logger.Warn("the bucket needs a new base backup", "repair", "bucket", "reason", l.owner.corrupt)
	}
	if end == 0 { // the first base will have all before
		end = l.Engine.Mark().Index
	}
	l.store = &Store{History: l.owner.store.History, Others: l.owner.store.Others, bucket: l.Bucket}
	l.change(func() {
		l.begun = true
		l.setUploaded(end)
	})
	return nil
}

// watchOwnership returns the step that repeats the proof, also on an idle store.
func (l *lead) watchOwnership() task.Step {
	compareAt, wasObjected := time.Now().Add(l.comparePause(0)), false
	return func(ctx context.Context) (task.Next, error) {
		if time.Now().Before(compareAt) {
			if err := l.owner.check(ctx, nil); err != nil {
				return task.After(0), err
			}
		}
		if l.owner.lostClaim.Swap(false) { // the location may be another one
			compareAt = time.Time{}
		}
		if begun := time.Now(); !begun.Before(compareAt) {
			if err := l.checkAlone(ctx); err != nil {
				return task.After(0), err
			}
			compareAt = time.Now().Add(l.comparePause(time.Since(begun)))
		}
		objection := l.owner.objection()
		if objection != nil && !wasObjected {
			l.Logger.Warn("ownership of the history in the bucket is disputed", "reason", objection)
			if err := l.store.removeNotices(ctx); err != nil { // the delay starts again when the objection ends
				return task.After(0), err
			}
		}
		wasObjected = objection != nil
		if err := l.signLife(ctx); err != nil {
			return task.After(0), err
		}
		return task.After(min(l.claimsEvery(), time.Until(compareAt))), l.rememberSettings(ctx)
	}
}
