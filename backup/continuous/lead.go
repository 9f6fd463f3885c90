package continuous

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// lead is the work of a leader in one term. One goroutine uploads the log, another takes bases
// and removes what has expired, and a third archives layers.
type lead struct {
	*Backer
	term  uint64
	store *Store // set before either begins
	woken chan struct{}
	drops chan chan error
	ended chan struct{}

	// Guarded by the Backer's mu.
	begun      bool
	known      inventory
	listed     bool             // known has what earlier leaders have uploaded
	meanwhile  *inventory       // what is uploaded while the bucket is being listed
	points     map[string]Point // of the bases at which spans begin
	troubles   [parts]string
	diverged   error // ends the uploads
	baseWanted bool
	recheck    bool               // the erasures in the bucket are to be listed again
	abandon    context.CancelFunc // ends the base that is being taken

	collectWanted bool // objects were retired
	sweepWanted   bool // an upload was left in the bucket
}

// The parts of a lead that can have trouble.
const (
	shipping = iota
	maintaining
	archiving // and those after it concern the archive
	collecting
	lacking
	parts
)

func (b *Backer) newLead(term uint64) *lead {
	return &lead{Backer: b, term: term, woken: make(chan struct{}, 1), drops: make(chan chan error), ended: make(chan struct{})}
}

func (l *lead) run(ctx context.Context) {
	defer close(l.ended)
	l.learn()
	l.change(func() {
		l.lead, l.report.Archive, l.report.Requests = l, ArchiveStatus{}, requests{}
		if l.uploadsTerm != l.term {
			l.uploads, l.uploadsTerm = map[string]uint32{}, l.term
		}
	})
	defer l.change(func() { l.lead = nil })
	for pause := l.Every; ; pause = longer(pause, retryMax) {
		if l.note(ctx, shipping, l.begin(ctx)) == nil {
			break
		}
		if sleep.For(ctx, pause) != nil {
			return
		}
	}
	var maintenance sync.WaitGroup
	maintenance.Go(func() { l.maintain(ctx) })
	maintenance.Go(func() { l.archive(ctx) })
	l.ship(ctx)
	maintenance.Wait()
}

// longer returns the pause after another failure.
func longer(pause, most time.Duration) time.Duration { return min(2*pause, most) }

// change changes the lead's state, and makes the report say so.
func (l *lead) change(do func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do()
	r := &l.report
	r.Term, r.Serial, r.Trouble = l.term, r.Serial+1, cmp.Or(l.troubles[shipping], l.troubles[maintaining])
	r.Archive.Trouble = cmp.Or(l.troubles[archiving:]...)
	l.forgetUploaded()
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

// note records whether a part has trouble, and returns its error.
func (l *lead) note(ctx context.Context, part int, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	text, before := "", ""
	if err != nil {
		text = err.Error()
	}
	l.change(func() { before, l.troubles[part] = l.troubles[part], text })
	what := "the backup to the bucket"
	if part >= archiving {
		what = "the archive"
	}
	if err != nil && before == "" {
		l.Logger.Warn(what+" has trouble", "error", err)
	} else if err == nil && before != "" {
		l.Logger.Info(what + " continues")
	}
	return err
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
	l.change(func() { l.report.Uploaded, l.begun = end, true })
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
	uploaded, _ := l.KeepFrom()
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
