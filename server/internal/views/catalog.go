package views

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// catalog is what the writer has committed. It does not change; each round publishes another.
type catalog struct {
	known     bool          // the definitions were read
	definedAt firn.Position // as of which
	path      string        // of the file; "": it is not open
	opened    int           // how often a file was opened
	views     []listed      // sorted by name
	replaced  chan struct{} // closed when there is a newer catalog
}

// listed is a view in a catalog.
type listed struct {
	name          string
	wanted        *plan   // by its newest definition; nil: that cannot be used
	serving, next *status // nil: there is none
	trouble       string
	paused        bool // serving has work, but no room on the disk
	bytes         int64
}

// status is a build in a catalog.
type status struct {
	*plan
	progress
	changes uint64
	stuck   bool // it waits for the disk or the archive
}

func (c *catalog) find(name string) *listed {
	if i := slices.IndexFunc(c.views, func(l listed) bool { return l.name == name }); i >= 0 {
		return &c.views[i]
	}
	return nil
}

// shown returns the version that users see; nil if there is none.
func (l *listed) shown() *plan {
	if l.serving != nil {
		return l.serving.plan
	}
	return l.wanted
}

// mayBeQueriedBy needs the right to read everything if the view's definition cannot be used.
func (l *listed) mayBeQueriedBy(who Caller) bool {
	if p := l.shown(); p != nil {
		return p.MayBeQueriedBy(who)
	}
	return who.MayRead([]string{""})
}

// answers reports whether a build can answer a query that must see a position.
func (p *progress) answers(position firn.Position, now time.Time) bool {
	return p.serving && p.position >= position && !p.refolds && !p.overdue(now)
}

// await returns the first catalog that is good. With an error it returns the newest.
func (v *Views) await(ctx context.Context, good func(*catalog) bool) (*catalog, error) {
	for nudged := false; ; nudged = true {
		c := v.catalog.Load()
		if good(c) {
			return c, nil
		}
		if !nudged {
			v.nudge()
		}
		select {
		case <-c.replaced:
		case <-v.running.Done():
			return c, errStopped()
		case <-ctx.Done():
			return c, ctx.Err()
		}
	}
}

// awaitFor is like await, but content with the newest catalog after some time.
func (v *Views) awaitFor(ctx context.Context, d time.Duration, good func(*catalog) bool) (*catalog, error) {
	limited, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	c, err := v.await(limited, good)
	if errors.Is(err, context.DeadlineExceeded) {
		return c, ctx.Err()
	}
	return c, err
}

// current returns a catalog that has the definitions which the engine has now.
func (v *Views) current(ctx context.Context) (*catalog, error) {
	at := v.Engine.Sight(time.Time{}).DefinedAt()
	c, err := v.await(ctx, func(c *catalog) bool { return c.known && c.definedAt >= at })
	if errors.Is(err, context.DeadlineExceeded) {
		return c, errCatalogLags
	}
	return c, err
}

var errCatalogLags = fmt.Errorf("waiting for the definitions of views: %w", context.DeadlineExceeded)

// List describes the views that a caller may query. Those that are nearly up to date get a
// moment to reach the head.
func (v *Views) List(ctx context.Context, who Caller) ([]firn.View, error) {
	if _, err := v.current(ctx); err != nil {
		return nil, err
	}
	head, _ := v.Engine.Head()
	c, err := v.awaitFor(ctx, 100*time.Millisecond, func(c *catalog) bool {
		return !slices.ContainsFunc(c.views, func(l listed) bool { return l.serving != nil && !l.paused && !l.serving.answers(head, v.Now()) })
	})
	if err != nil {
		return nil, err
	}
	var all []firn.View
	for i := range c.views {
		l := &c.views[i]
		if !l.mayBeQueriedBy(who) {
			continue
		}
		view := l.describe(head)
		if p := l.shown(); p != nil && !who.MayRead(p.Follows) {
			if err := v.describePart(ctx, p, who, &view); err != nil {
				return nil, err
			}
		}
		all = append(all, view)
	}
	return all, nil
}

// describePart replaces the counts of a view by those of the caller's part.
func (v *Views) describePart(caller context.Context, p *plan, who Caller, view *firn.View) error {
	ctx, cancel := v.limited(caller)
	defer cancel()
	var rows int64
	var gaps firn.ViewGaps
	err := v.read(ctx, func(_ context.Context, reader *reader, _ *catalog) error {
		t, err := reader.tableFor(p, who)
		if err != nil || !t.serving {
			return err
		}
		if rows, err = t.countRows(reader.conn, math.MaxInt64); err != nil {
			return err
		}
		gaps, err = t.gapsAt(reader.conn, t.position)
		return err
	})
	if err != nil {
		return v.explain(caller, ctx, "", 0, err)
	}
	view.Rows, view.Bytes = uint64(rows), 0
	view.Failed, view.Partial, view.Keyless, view.FirstKeyless = gaps.Failed, gaps.Partial, gaps.Keyless, gaps.FirstKeyless
	return nil
}

// Status describes all views without waiting.
func (v *Views) Status() (all []firn.View) {
	head, _ := v.Engine.Head()
	for _, l := range v.catalog.Load().views {
		all = append(all, l.describe(head))
	}
	return all
}

func (l *listed) describe(head firn.Position) firn.View {
	view := firn.View{Name: l.name, Trouble: l.trouble, Bytes: uint64(l.bytes)}
	if p := l.shown(); p != nil {
		view.Follows, view.History, view.Retention = slices.Clone(p.Follows), p.history, p.Retention
		for _, c := range p.columns {
			view.Columns = append(view.Columns, firn.Column{Name: c.name, Type: c.typ})
		}
	}
	if s := l.serving; s != nil {
		view.Version, view.Position, view.Rows, view.Failed = s.version, s.position, uint64(s.rows), uint64(s.failed)
		gaps := s.gaps(s.progress)
		view.Partial, view.Keyless, view.FirstKeyless, view.Outdated = gaps.Partial, gaps.Keyless, gaps.FirstKeyless, gaps.Outdated
		view.Lag = uint64(max(head, s.position) - s.position)
	}
	if l.next != nil {
		view.Building = &firn.ViewBuild{Version: l.next.version, Position: l.next.position, Head: max(head, l.next.position)}
	} else if l.serving == nil && l.wanted != nil {
		view.Building = &firn.ViewBuild{Version: l.wanted.version, Head: head}
	}
	return view
}
