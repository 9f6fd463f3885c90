package service

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/internal/views/query"
	"github.com/firndb/firn/server/internal/views/suggest"
	"github.com/firndb/firn/server/wire"
)

// sqlCaller is [query.Caller]. Without a principal it is a caller in this process.
type sqlCaller struct {
	s   *Service
	who *principal

	waited time.Duration // for the query's consistency
}

func (c sqlCaller) MayRead(prefixes []string) bool {
	return c.who == nil || !slices.ContainsFunc(prefixes, func(prefix string) bool { return !c.who.CoversAll(firn.RightRead, prefix) })
}

func (c sqlCaller) ReadRules() (allowed, denied []string) {
	if c.who == nil {
		return []string{""}, nil
	}
	return c.who.Allowances(firn.RightRead), c.who.Exceptions(firn.RightRead)
}

func (c sqlCaller) SameRights(other query.Caller) bool {
	a, b := c.who, other.(sqlCaller).who
	if a == nil || b == nil {
		return a == b
	}
	return a.SameRights(b.Account)
}

// Read gives no error for what the caller may not read: which reads a statement makes is for
// SQLite to choose, and must not change the answer.
func (c sqlCaller) Read(ctx context.Context, at engine.Sight, q firn.Query) iter.Seq2[firn.Event, error] {
	q.Consistency = firn.Consistency{Local: true}
	if c.who == nil {
		return c.s.readAt(ctx, at, q)
	}
	if narrow(c.who.Account, &q) != nil {
		return func(func(firn.Event, error) bool) {}
	}
	return shown(&q, true, c.s.readAt(ctx, at, q), func(e *firn.Event) (bool, error) { return c.who.seesEvent(e), nil })
}

// viewCalls answers the calls about views for a caller that admit returns, once the consistency
// is reached.
type viewCalls struct {
	s     *Service
	admit func(context.Context, firn.Consistency) (sqlCaller, error)
}

func (g Guard) viewCalls() viewCalls {
	return viewCalls{g.s, func(ctx context.Context, c firn.Consistency) (sqlCaller, error) {
		who, err := g.identifyAt(ctx, &c)
		if err != nil && who.Account == nil {
			who, _ = g.resolve(ctx) // for the log of slow queries, as far as this node knows the caller
		}
		return sqlCaller{s: g.s, who: &who}, err
	}}
}

func (s Store) viewCalls() viewCalls {
	return viewCalls{s.Service, func(ctx context.Context, c firn.Consistency) (sqlCaller, error) {
		_, err := s.consistent(ctx, c)
		return sqlCaller{s: s.Service}, err
	}}
}

func (c viewCalls) begin(ctx context.Context, consistency firn.Consistency) (*views.Views, sqlCaller, error) {
	who, err := c.admit(ctx, consistency)
	if err != nil {
		return nil, who, err
	}
	v, err := c.s.currentViews()
	return v, who, err
}

// refused records a refusal like those of other calls.
func (c sqlCaller) refused(err error) error {
	if e := asError(err); c.who != nil && e != nil && e.Kind == firn.ErrForbidden {
		return c.s.Guard().refused(*c.who, err)
	}
	return err
}

func (c viewCalls) beginSQL(ctx context.Context, q *firn.SQLQuery) (*views.Views, sqlCaller, error) {
	if err := q.Check(); err != nil {
		return nil, sqlCaller{}, err
	}
	v, who, err := c.begin(ctx, q.Consistency)
	if err != nil {
		return nil, who, err
	}
	if c.s.reads.Add(1); who.who != nil {
		// The statement may hold personal data, which must not get into the audit stream.
		c.s.Guard().auditRead(*who.who, "SQL", fmt.Sprintf("of %d bytes", len(q.SQL)))
		err = who.refused(who.who.Require(firn.RightRead, "run SQL queries", ""))
	}
	return v, who, err
}

func (c viewCalls) sql(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error) {
	began := time.Now()
	v, who, err := c.beginSQL(ctx, &q)
	who.waited = time.Since(began)
	if err != nil {
		c.s.observeQuery(query.Ended{SQL: q.SQL, Caller: who, Err: cmp.Or(context.Cause(ctx), err)})
		return firn.SQLResult{}, err
	}
	result, err := v.Query(ctx, q, who)
	switch {
	case err != nil || who.who == nil:
	case q.Timeout > 0: // the query may have run for minutes
		err = who.who.checkUnchanged(c.s.Callers.latest.Load(), c.s.machineNow())
	case who.who.FromProvider(): // it may have waited for its turn
		err = who.who.checkUnchanged(who.who.table, c.s.machineNow())
	}
	if err != nil {
		return firn.SQLResult{}, who.refused(err)
	}
	result.Elapsed = time.Since(began)
	return result, nil
}

func (c viewCalls) watch(ctx context.Context, q firn.SQLQuery, encoding SQLEncoding) iter.Seq2[io.Reader, error] {
	if !q.At.IsZero() {
		return failed[io.Reader](firn.Errorf(firn.ErrInvalid, "a query as of %v cannot be watched, because its result does not change; omit at", q.At))
	}
	return func(yield func(io.Reader, error) bool) {
		if err := c.s.checkCurrent(q.Consistency); err != nil {
			yield(nil, err)
			return
		}
		v, _, err := c.beginSQL(ctx, &q)
		r, missing := c.s.current()
		if err = cmp.Or(err, missing); err != nil {
			yield(nil, err)
			return
		}
		v.Watch(ctx, q, encoding, func() (query.Caller, error) { return c.readmit(ctx, r, q.Consistency) })(yield)
	}
}

func (c viewCalls) list(ctx context.Context, consistency firn.Consistency) ([]firn.View, error) {
	v, who, err := c.begin(ctx, consistency)
	if err != nil {
		return nil, err
	}
	all, err := v.List(ctx, who)
	if err != nil || who.who == nil || !who.who.Defines() {
		return all, err
	}
	// Who deploys a view must see its build end, but learns nothing about rows that it may not query.
	for _, view := range v.Status() {
		i, listed := slices.BinarySearchFunc(all, view.Name, func(v firn.View, name string) int { return strings.Compare(v.Name, name) })
		if !listed {
			view.Rows, view.Bytes, view.Failed, view.Partial, view.Keyless, view.FirstKeyless = 0, 0, 0, 0, 0, ""
			view.FirstTruncated = ""
			all = slices.Insert(all, i, view)
		}
	}
	return all, nil
}

func (c viewCalls) failures(ctx context.Context, q firn.ViewFailureQuery) ([]firn.ViewFailure, error) {
	v, who, err := c.begin(ctx, q.Consistency)
	if err != nil {
		return nil, err
	}
	all, err := v.Failures(ctx, q, who)
	return all, who.refused(err)
}

func (c viewCalls) check(ctx context.Context, text []byte) (none firn.ViewCheck, _ error) {
	v, who, err := c.begin(ctx, firn.Consistency{})
	if err == nil && who.who != nil {
		err = who.refused(who.who.Require(firn.RightDefine, "check a view", ""))
	}
	if err != nil {
		return none, err
	}
	if err := deploy.CheckCost(text); err != nil {
		return none, err
	}
	d, err := parseView(v.Engine(), text)
	if err != nil {
		return none, err
	}
	for i := 0; i < len(d.Follows) && who.who != nil; i++ {
		if err := who.who.RequireAll(firn.RightRead, "check a view of the streams that begin with "+d.Follows[i], d.Follows[i]); err != nil {
			return none, who.refused(err)
		}
	}
	shapes := viewShapes{c.s.shapes.of(v.Engine())}
	found, err := v.Check(ctx, d, shapes)
	if err == nil {
		mayRead := func(prefix string) bool {
			return who.who == nil || who.who.RequireAll(firn.RightRead, "", prefix) == nil
		}
		err = c.s.finishCheck(ctx, text, mayRead, &found)
	}
	if err != nil {
		return none, err
	}
	return found, nil
}

func (c viewCalls) suggest(ctx context.Context, category string) ([]byte, error) {
	if err := firn.CheckCategory(category); err != nil {
		return nil, err
	}
	who, err := c.admit(ctx, firn.Consistency{})
	if err == nil && who.who != nil {
		err = who.refused(who.who.RequireAll(firn.RightRead, "get a suggested view for the category "+category, category+"-"))
	}
	if err != nil {
		return nil, err
	}
	return suggest.View(ctx, category, func(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
		q.Consistency = firn.Consistency{Local: true}
		return c.s.Read(ctx, q)
	})
}

// SQL is [firn.Views.SQL]. The caller needs the right to read all that its views follow, unless
// they have row security. Of those, and of the table events, it sees what it may read.
func (g Guard) SQL(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error) {
	return g.viewCalls().sql(ctx, q)
}

// SQLEncoding is how a protocol writes the answers of a watch.
type SQLEncoding = query.Encoding

// WatchSQL is [query.Executor.Watch]. The caller's rights are checked for each answer.
func (g Guard) WatchSQL(ctx context.Context, q firn.SQLQuery, encoding SQLEncoding) iter.Seq2[io.Reader, error] {
	return g.viewCalls().watch(ctx, q, encoding)
}

// Views is [firn.Views.Views].
func (g Guard) Views(ctx context.Context, c firn.Consistency) ([]firn.View, error) {
	return g.viewCalls().list(ctx, c)
}

// ViewFailures is [firn.Views.ViewFailures], for a caller that may query the view.
func (g Guard) ViewFailures(ctx context.Context, q firn.ViewFailureQuery) ([]firn.ViewFailure, error) {
	return g.viewCalls().failures(ctx, q)
}

// ViewFeed returns a page of a view's feed, for a caller that may query the view. Its rights are
// checked again after a wait.
func (g Guard) ViewFeed(ctx context.Context, q wire.ViewFeed) (none wire.FeedPage, _ error) {
	c := g.viewCalls()
	v, who, err := c.begin(ctx, q.Consistency)
	if err != nil {
		return none, err
	}
	admitted := true
	page, err := v.Feed(ctx, q, func() (query.Caller, error) {
		if admitted {
			admitted = false
			return who, nil
		}
		return c.admit(ctx, q.Consistency)
	})
	if err != nil {
		return none, who.refused(err)
	}
	if !page.IsEmpty() {
		g.s.reads.Add(1)
		g.auditRead(*who.who, "feed", "of the view "+q.View)
	}
	return page, nil
}

// CheckView is [firn.Views.CheckView], for a caller that may define it and read all that it follows.
func (g Guard) CheckView(ctx context.Context, source []byte) (firn.ViewCheck, error) {
	return g.viewCalls().check(ctx, source)
}

// SuggestView is [firn.Views.SuggestView], for a caller that may read the whole category.
func (g Guard) SuggestView(ctx context.Context, category string) ([]byte, error) {
	return g.viewCalls().suggest(ctx, category)
}

// RebuildView is [firn.Views.RebuildView], for a caller that may define. A retry with the same id changes nothing more.
func (g Guard) RebuildView(ctx context.Context, id firn.ID, name string) (firn.Definition, error) {
	authorize := func() (string, error) {
		who, err := g.identify(ctx)
		if err != nil {
			return "", err
		}
		return who.Name, g.refused(who, who.Require(firn.RightDefine, "rebuild a view", ""))
	}
	if _, err := authorize(); err != nil { // before it waits for others
		return firn.Definition{}, err
	}
	return g.s.rebuildView(ctx, id, name, authorize)
}
