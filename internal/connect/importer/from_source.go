package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

const (
	pollInterval = 100 * time.Millisecond
	quietWait    = time.Second // a wait that is longer is explained to the user
)

// copier imports from a source.
type copier struct {
	*importer
	source    Source
	patient   bool // wait for the source without a time limit
	surveyDue bool
}

// FromSource imports the events of a source that are not imported yet, and compares both sides.
// If it gets that far, there is a result, even together with an error.
//
// With o.Follow, it follows the source until ctx ends. Then it cuts over: it copies the rest, and
// fails if the source is still written to.
func FromSource(ctx context.Context, db Store, source Source, o Options) (*Result, error) {
	// An append is never interrupted, so the cut-over knows what is stored.
	im := newImporter(context.WithoutCancel(ctx), db, o, cmp.Or(o.Name, source.Name()), source.Name(), "event")
	defer im.queues.clear()
	im.isLive = true
	c := &copier{importer: im, source: source, patient: o.Follow}
	if err := c.begin(c.input, func(own *progress) error { return c.start(ctx, own) }); err != nil {
		return nil, err
	}
	if c.lost > 0 {
		if _, err := c.bringMissing(ctx); err != nil {
			return nil, c.stopped(err)
		}
	}
	if err := c.catchUp(ctx); err != nil {
		return nil, c.stopped(err)
	}
	if !o.Follow {
		return c.finish(ctx)
	}
	if err := c.follow(ctx); err != nil {
		return nil, c.stopped(err)
	}
	c.patient = false
	return c.finish(c.ctx)
}

// follow copies new events until ctx ends.
func (c *copier) follow(ctx context.Context) error {
	c.notef("firn: caught up with %s at %s, and following; to cut over, stop its writers, then press Ctrl-C or send SIGTERM", c.input, count(c.progress.Events, "event"))
	waiting := map[string]time.Time{}
	for sleep.For(ctx, pollInterval) == nil {
		if err := c.catchUp(ctx); err != nil && !errors.Is(err, context.Canceled) {
			return err
		}
		c.noteWaiting(waiting)
	}
	return nil
}

// noteWaiting names the streams whose events have been held for a while, each once. since has the
// time at which a stream was first seen waiting; zero: it was named.
func (c *copier) noteWaiting(since map[string]time.Time) {
	for stream := range since {
		if c.queues.streams[stream] == nil {
			delete(since, stream)
		}
	}
	for stream := range c.queues.streams {
		if at, seen := since[stream]; !seen {
			since[stream] = time.Now()
		} else if !at.IsZero() && time.Since(at) > quietWait {
			since[stream] = time.Time{}
			c.notef("firn: events of stream %q are held back until a missing earlier version arrives", stream)
		}
	}
}

// catchUp copies one round of the source's events.
func (c *copier) catchUp(ctx context.Context) error {
	moved, explained := time.Now(), false
	for {
		page, err := c.next(ctx)
		switch {
		case err == nil:
			if err := c.takePage(ctx, &page); err != nil || page.CaughtUp {
				return err
			}
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, firn.ErrUnavailable):
			page = Page{Blocker: fmt.Sprintf("a connection (%v)", err)}
		default:
			return err
		}
		switch waited := time.Since(moved); {
		case len(page.Events) > 0 || page.Blocker == "":
			moved, explained = time.Now(), false
		case waited > c.Timeout && !c.patient:
			return firn.Errorf(firn.ErrUnavailable, "timed out after %s waiting for %s; increase --timeout to wait longer", c.Timeout, page.Blocker)
		case waited > quietWait && !explained:
			explained = true
			c.notef("firn: waiting for %s", page.Blocker)
		}
		if len(page.Events) == 0 && !page.Fresh && sleep.For(ctx, pollInterval) != nil {
			return ctx.Err()
		}
	}
}

func (c *copier) next(ctx context.Context) (Page, error) {
	if c.surveyDue {
		if err := c.survey(ctx); err != nil {
			return Page{}, err
		}
	}
	page, err := c.source.Next(ctx)
	c.surveyDue = page.Fresh
	return page, err
}

// survey announces the late events that are ahead, unless the gaps in versions show them anyway.
func (c *copier) survey(ctx context.Context) error {
	if !c.AllowGaps && !c.IgnoreVersions && !c.source.HasSparseVersions() {
		return nil
	}
	s := c.newSurvey()
	return c.source.Scan(ctx, Ahead, func(e *Event) error {
		if !c.isOrdered(e) {
			return nil
		}
		return s.see(e)
	})
}

func (c *copier) takePage(ctx context.Context, page *Page) error {
	if err := c.findFirstTime(ctx, page.Events); err != nil {
		return err
	}
	err := c.takeAll(page.Events)
	if err == nil && page.CaughtUp {
		err = c.stopWaitingFor(int(page.Done))
	}
	c.Progress(page.Done, page.Total)
	return cmp.Or(c.flushPending(), err)
}

func (c *copier) takeAll(events []Event) error {
	for i := range events {
		at := mark{Line: c.read.Line + 1, Cursor: cmp.Or(events[i].Cursor, c.read.Cursor)}
		if c.lost > 0 { // an earlier run has counted it
			c.lost--
			at.Line--
		}
		if err := c.arrive(at, &events[i]); err != nil {
			return err
		}
	}
	return nil
}

// stopWaitingFor gives up the announced events up to a number: they were deleted or moved since.
func (c *copier) stopWaitingFor(number int) error {
	for _, stream := range c.heldStreams() {
		if c.queues.streams[stream].announced == 0 {
			continue
		}
		if err := c.queues.retract(stream, number); err != nil {
			return err
		}
		if err := c.release(stream, nil); err != nil {
			return err
		}
	}
	return nil
}

// findFirstTime reads ahead if the import begins with events whose times are not their own.
func (c *copier) findFirstTime(ctx context.Context, events []Event) error {
	if !c.clock.latest.IsZero() || !c.clock.first.IsZero() || !c.clock.keeping {
		return nil
	}
	errFound := errors.New("found")
	see := func(e *Event) error {
		if c.clock.see(e); !c.clock.first.IsZero() {
			return errFound
		}
		return nil
	}
	isCompacted := false
	for i := range events {
		if see(&events[i]) != nil {
			return nil
		}
		isCompacted = isCompacted || events[i].Version.Compacted
	}
	if !isCompacted {
		return nil
	}
	// The page is read, so Ctrl-C must not come between it and the batch.
	if err := c.source.Scan(context.WithoutCancel(ctx), Ahead, see); err != errFound {
		return err
	}
	return nil
}
