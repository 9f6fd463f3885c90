package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/textfile"
	"github.com/firndb/firn/internal/sleep"
)

const (
	pollInterval = 100 * time.Millisecond
	quietWait    = time.Second // a wait that is longer is explained to the user
)

// copier imports from a source.
type copier struct {
	*importer
	source  Source
	patient bool // wait for the source without a time limit
}

// FromSource imports the events of a source that are not imported yet, and compares the numbers
// of events on both sides. If it gets that far, there is a result, even together with an error.
//
// With o.Follow, it follows the source until ctx ends. Then it cuts over: it copies the rest, and
// fails if the source is still written to.
func FromSource(ctx context.Context, db Store, source Source, o Options) (*Result, error) {
	// An append is never interrupted, so the cut-over knows what is stored.
	im := newImporter(context.WithoutCancel(ctx), db, o, cmp.Or(o.Name, source.Name()), source.Name(), "event")
	c := &copier{importer: im, source: source, patient: o.Follow}
	if err := c.begin(source.Name()); err != nil {
		return nil, err
	}
	if c.progress.Line > 0 && c.progress.Cursor == "" {
		return nil, firn.Errorf(firn.ErrConflict, "the name %s belongs to the import of a file (%s); give another --name", c.result.Name, textfile.ShownPath(c.progress.File))
	}
	c.read, c.hintTimes = mark{Line: c.progress.Line, Cursor: c.progress.Cursor}, false
	if c.progress.isLegacy() {
		source.UseLegacyRules()
	}
	if err := source.StartAfter(ctx, c.progress.Cursor); err != nil {
		return nil, err
	}
	if err := c.catchUp(ctx); err != nil {
		return nil, c.stopped(err)
	}
	if !o.Follow {
		return c.compare(ctx)
	}
	if err := c.follow(ctx); err != nil {
		return nil, c.stopped(err)
	}
	c.patient = false
	return c.compare(c.ctx)
}

// follow copies new events until ctx ends.
func (c *copier) follow(ctx context.Context) error {
	c.notef("firn: caught up with %s at %s, and following; to cut over, stop its writers, then press Ctrl-C or send SIGTERM", c.input, count(c.progress.Events, "event"))
	for c.unread == 0 && sleep.For(ctx, pollInterval) == nil {
		if err := c.catchUp(ctx); err != nil && !errors.Is(err, context.Canceled) {
			return err
		}
	}
	return nil
}

// catchUp copies one round of the source's events.
func (c *copier) catchUp(ctx context.Context) error {
	moved, explained := time.Now(), false
	for {
		page, err := c.source.Next(ctx)
		switch {
		case err == nil:
			if err := c.takePage(&page); err != nil || page.CaughtUp {
				return err
			}
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, firn.ErrUnavailable):
			page.Blocker = fmt.Sprintf("a connection (%v)", err)
		default:
			return err
		}
		switch waited := time.Since(moved); {
		case len(page.Events) > 0 || page.Blocker == "":
			moved, explained = time.Now(), false
		case waited > c.Timeout && !c.patient:
			return firn.Errorf(firn.ErrUnavailable, "waited %s for %s; a longer --timeout waits longer", c.Timeout, page.Blocker)
		case waited > quietWait && !explained:
			explained = true
			c.notef("firn: waiting for %s", page.Blocker)
		}
		if len(page.Events) == 0 && sleep.For(ctx, pollInterval) != nil {
			return ctx.Err()
		}
	}
}

func (c *copier) takePage(page *Page) error {
	for i := range page.Events {
		before := c.read
		c.read = mark{Line: before.Line + 1, Cursor: page.Events[i].Cursor}
		if err := c.take(before, &page.Events[i]); err != nil {
			return cmp.Or(c.flushPending(), err)
		}
	}
	c.Progress(page.Done, page.Total)
	return c.flushPending()
}

// drain copies until the source stays quiet for a moment, or the timeout has passed.
func (c *copier) drain(ctx context.Context) (Count, error) {
	for end := time.Now().Add(c.Timeout); ; {
		if err := c.catchUp(ctx); err != nil {
			return Count{}, err
		}
		if sleep.For(ctx, min(quietWait, c.Timeout)) != nil {
			return Count{}, ctx.Err()
		}
		if n, err := c.source.Count(ctx); err != nil || n.isQuiet() || time.Now().After(end) {
			return n, err
		}
	}
}

// compare counts the source's events and reports the outcome.
func (c *copier) compare(ctx context.Context) (*Result, error) {
	countEvents := c.source.Count
	if c.Follow {
		countEvents = c.drain
	}
	n, err := countEvents(ctx)
	if err != nil {
		return nil, c.stopped(err)
	}
	result, err := c.report("correct them at the source, and import with --again")
	busy := fmt.Sprintf("%s is still written to (%s)", c.input, cmp.Or(n.Writer, count(n.Ahead, "new event")))
	switch {
	case err != nil, c.DryRun:
	case n.Passed > c.read.Line:
		err = fmt.Errorf("%s has %d events up to where the import has come, but %d were read: the others were inserted later under earlier numbers; --again brings them, and stores nothing twice", c.input, n.Passed, c.read.Line)
	case !n.isQuiet() && c.Follow:
		err = Stopped{"no cut-over", fmt.Errorf("%s; stop its writers first", busy)}
	case !n.isQuiet():
		c.notef("firn: %s; the same command brings what is new, and --follow keeps doing so", busy)
	case n.Passed < c.read.Line:
		c.notef("firn: Firn has the %s of %s, and %d more that were deleted there after they were copied", count(n.Passed, "event"), c.input, c.read.Line-n.Passed)
	default:
		c.notef("firn: Firn and %s have the same %s", c.input, count(c.progress.Events, "event"))
	}
	return result, err
}
