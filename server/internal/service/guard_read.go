package service

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/engine/subscription"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/server/internal/security"
)

// restrictQuery waits until the requested consistency is reached, and narrows the query
// to what its caller may read. See needsFilter for what a query cannot express.
func (g Guard) restrictQuery(ctx context.Context, q *firn.Query) (principal, error) {
	if err := g.s.reachable(q); err != nil {
		return principal{}, err
	}
	who, err := g.identifyAt(ctx, &q.Consistency)
	if err != nil {
		return who, err
	}
	what, name := target(q)
	g.auditReadOf(who, what, name, q.System || firn.IsSystem(q.Stream))
	return who, g.refused(who, narrow(who.Account, q))
}

func narrow(a *security.Account, q *firn.Query) (err error) {
	switch {
	case readsPolicies(a, q.Stream):
		return nil
	case q.Stream != "":
		return a.Require(firn.RightRead, "read the stream", q.Stream)
	case q.System:
		return a.RequireSystem("read system streams")
	case q.ByID():
		return a.Require(firn.RightRead, "read events", "")
	case q.Category != "" && !a.CoversSome(firn.RightRead, q.Category+"-"):
		return a.RequireAll(firn.RightRead, "read the category "+q.Category, q.Category+"-")
	}
	q.StreamPrefixes, err = a.Narrow("read these streams", q.StreamPrefixes)
	return err
}

// readsPolicies reports whether a stream is $categories, and a user may know its revision and read
// some of its events. See seesEvent for which.
func readsPolicies(a *security.Account, stream string) bool {
	return stream == firn.CategoriesStream && (a.UsesCategory("") || a.Defines())
}

// needsFilter reports whether a narrowed query can still select events that the caller
// may not read.
func (who principal) needsFilter(q *firn.Query) bool {
	if q.ByID() || q.Stream == firn.CategoriesStream {
		return !who.CoversAll(firn.RightRead, "")
	}
	return q.Stream == "" && who.HasExceptions(firn.RightRead, "")
}

// seesEvent reports whether the caller may read an event. Of $categories, it sees the
// limits of its own categories.
func (who principal) seesEvent(e *firn.Event) bool {
	if e.Stream != firn.CategoriesStream {
		return who.Covers(firn.RightRead, e.Stream)
	}
	stream, life, _ := firn.LifeOf(e)
	return who.seesChange(stream, life)
}

func (who principal) seesRecord(r *record.Stored) bool {
	if r.Stream != firn.CategoriesStream {
		return who.Covers(firn.RightRead, r.Stream)
	}
	e, err := new(record.Decoder).Event(r.Stream, r.Bytes)
	return err == nil && who.seesEvent(&e)
}

func (who principal) seesChange(stream string, life firn.Life) bool {
	if limits, ok := life.(firn.Limits); ok && limits.Category != "" {
		return who.UsesCategory(limits.Category) || who.Defines()
	}
	return who.Covers(firn.RightRead, stream)
}

// Records is [Service.Records].
func (g Guard) Records(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
	return readVisible(ctx, g, q, g.s.Records, principal.seesRecord)
}

// Read is [Service.Read].
func (g Guard) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return readVisible(ctx, g, q, g.s.Read, principal.seesEvent)
}

// readVisible reads what the query selects and its caller may see.
func readVisible[T any](ctx context.Context, g Guard, q firn.Query, read func(context.Context, firn.Query) iter.Seq2[T, error], sees func(principal, *T) bool) iter.Seq2[T, error] {
	if err := q.Check(); err != nil {
		return failed[T](err)
	}
	return func(yield func(T, error) bool) {
		q := q
		who, err := g.restrictQuery(ctx, &q)
		switch {
		case err != nil:
			failed[T](err)(yield)
		case who.needsFilter(&q) && !planted.Is(planted.ExceptionRead):
			wanted := q
			q.Limit = 0
			shown(&wanted, true, whileAllowed(g, who, read(ctx, q)), func(one *T) (bool, error) { return sees(who, one), nil })(yield)
		default:
			whileAllowed(g, who, read(ctx, q))(yield)
		}
	}
}

// Follow is [Service.Follow]. The subscription ends with an error when the
// rights of the caller change.
func (g Guard) Follow(ctx context.Context, q firn.Query) (Subscription, error) {
	return g.follow(ctx, q, subscription.Owed)
}

// FollowVisible is like Follow, but leaves out every event that is hidden when it is read.
func (g Guard) FollowVisible(ctx context.Context, q firn.Query) (Subscription, error) {
	return g.follow(ctx, q, subscription.OnlyVisible)
}

func (g Guard) follow(ctx context.Context, q firn.Query, shows subscription.Shows) (Subscription, error) {
	if err := q.CheckSubscribe(); err != nil {
		return nil, err
	}
	asked := q.Consistency
	if err := g.s.checkCurrent(asked); err != nil {
		return nil, err
	}
	who, err := g.restrictQuery(ctx, &q)
	if err != nil {
		return nil, err
	}
	w := g.s.Callers.watch(who, nil)
	f, err := g.s.follow(ctx, q, asked, w, shows)
	if err != nil {
		g.s.Callers.unwatch(w)
		return nil, err
	}
	return f, nil
}

// Head is [Service.Head]. Every known caller may call it.
func (g Guard) Head(ctx context.Context, c firn.Consistency) (firn.Position, time.Time, error) {
	if _, err := g.identifyAt(ctx, &c); err != nil {
		return 0, time.Time{}, err
	}
	return g.s.Head(ctx, c)
}

// TimeAt returns the time of the event at a position that this node has applied, or zero for
// position 0. Every known caller may call it.
func (g Guard) TimeAt(ctx context.Context, p firn.Position) (time.Time, error) {
	if _, err := g.identifyAt(ctx, &firn.Consistency{Local: true}); err != nil || p == 0 {
		return time.Time{}, err
	}
	r, err := g.s.consistent(ctx, firn.Consistency{AtLeast: p})
	if err != nil {
		return time.Time{}, err
	}
	return r.Engine.TimeAt(p)
}

// Shape is [Service.Shape].
func (g Guard) Shape(stream string) string { return g.s.Shape(stream) }

// Resolve is [Service.Resolve]. Every known caller may call it.
func (g Guard) Resolve(ctx context.Context, p firn.Point, c firn.Consistency) (position firn.Position, open bool, err error) {
	if _, err := g.identifyAt(ctx, &c); err != nil {
		return 0, false, err
	}
	return g.s.Resolve(ctx, p, c)
}
