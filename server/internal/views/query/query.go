package query

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/server/internal/views/query/sqlrewrite"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// Caller is what the author of a query may read.
type Caller interface {
	// MayRead reports whether the caller may read every stream that has one of the prefixes.
	MayRead(prefixes []string) bool

	// ReadRules returns the prefixes of the streams that it may read, and the exceptions to them.
	ReadRules() (allowed, denied []string)

	// SameRights reports whether every query gives another caller the same answer.
	SameRights(Caller) bool

	// Read yields the selected events that the caller may read, as this node had them at a sight.
	Read(ctx context.Context, at engine.Sight, q firn.Query) iter.Seq2[firn.Event, error]

	// Count counts the events that Read would yield, and perhaps some of other types.
	Count(ctx context.Context, at engine.Sight, q engine.CountQuery) iter.Seq2[engine.Count, error]

	// Absence says why the definitions rule out a field in the events of a type; nil if they do not.
	// Without categories, it is about all that the caller may read.
	Absence(e *engine.Engine, categories []string, typ string, path []string) *namecheck.Absence

	// Schedules yields what the caller may see of [engine.Sight.PendingSchedules], with today's types.
	Schedules(ctx context.Context, sight engine.Sight, at firn.Position, withTypes bool) iter.Seq2[firn.ScheduleInfo, error]

	// Parked yields the parked events of all groups that the caller may see, with today's types.
	Parked(ctx context.Context, e *engine.Engine) iter.Seq2[ParkedEvent, error]
}

// firstBuildWait is how long a query waits for a view that was never built, so that a small one
// can be used as soon as it is defined.
const firstBuildWait = time.Second

// run is one attempt to answer a query.
type run struct {
	*firn.SQLQuery
	who     Caller
	ctx     context.Context
	catalog *schema.Catalog
	sight   firn.Position // the head when the query came
	needs   firn.Position // which its views must have reached
	at      firn.Position // of the answer; present until it is known
	now     time.Time
	asked   time.Time // when the query came
	engine  *engine.Engine
	store   engine.Sight // what all reads of the table events see; its head is not before at

	// What preparing the statement has found.
	tables    []*table // the views whose names occur in it
	rewritten *sqlrewrite.Result
	cached    *sqlite3.Stmt // the statement, if the reader's cache owns it
	compiled  bool
	events    bool
	clock     bool
	decimals  bool // it reads a decimal column
	places    int  // the most that those have

	eventFaults
	lists  listScans
	absent []absentField
	planHints
	pastBlobs  schema.BlobAccess
	warnings   []firn.SQLWarning
	functions  sqlfunc.Statement
	reads      int // of events, in progress
	lateReads  int // reads of several streams that began after a scavenge or an erasure
	restarts   int // before this run
	matchCalls int
	failure    error // of this package, which SQLite reports only as a code
}

// table is a view that a statement may use.
type table struct {
	*schema.Layout
	schema.Progress
	permitted *permitted // nil: the caller may read all of it
	used      bool

	incomplete bool // for this caller, who does not allow that; see incomplete.go
	suspects   suspects

	gaps         *firn.ViewGaps // as findIncomplete has counted them; nil: it had no need
	gapsPosition firn.Position

	horizonKnown bool // see horizonOf
	virtualScans int

	joinedRows, checkedAtRow int64 // see checkJoinCost
}

// errNotReady says that a view of the statement cannot answer yet.
var errNotReady = errors.New("a view is not ready")

func (r *run) fail(err error) {
	if r.failure == nil {
		r.failure = err
	}
}

// Query answers a query. The engine must have reached the query's consistency.
func (x *Executor) Query(caller context.Context, q firn.SQLQuery, who Caller) (result firn.SQLResult, err error) {
	limit, read := x.timeLimit(&q)
	ctx, cancel := x.limitedTo(caller, limit)
	defer cancel()
	began := time.Now()
	var first run
	defer func() {
		ended := Ended{SQL: q.SQL, Caller: who, Compiled: first.compiled, Took: time.Since(began), Queued: queueTimeOf(ctx).sum(), Rows: len(result.Rows), Err: err}
		if err != nil && caller.Err() != nil {
			ended.Err = context.Cause(caller) // a door cancels at the caller's time limit
		}
		x.ended(ended)
	}()
	if first, err = x.newRun(&q, who); err != nil {
		return result, err
	}
	var r *run
	for _, err = x.current(ctx); err == nil; err = x.awaitViews(ctx, r) {
		if result, r, err = x.attempt(ctx, &first, read); !errors.Is(err, errNotReady) {
			break
		}
	}
	if err != nil {
		return firn.SQLResult{}, x.adviseOnLimit(x.explain(caller, ctx, q.SQL, first.restarts, err), limit)
	}
	return result, nil
}

// Ended describes a query that has ended.
type Ended struct {
	SQL      string
	Caller   Caller
	Compiled bool // SQLite has accepted the statement
	Watch    bool
	Took     time.Duration
	Queued   time.Duration // the part of Took in which it has waited for a slot or a core
	Rows     int
	Err      error
}

// attempt runs copies of first until one answers, fails for good, or has to wait for a view.
func (x *Executor) attempt(ctx context.Context, first *run, read func(context.Context, readFunc) error) (result firn.SQLResult, r *run, err error) {
	for err == nil {
		r = new(*first)
		err = read(ctx, func(ctx context.Context, reader *reader, c *schema.Catalog) (err error) {
			r.ctx, r.catalog = ctx, c
			result, err = r.answer(reader, x.engine, x.now())
			return err
		})
		first.compiled = r.compiled
		switch {
		case err == nil, errors.Is(err, errNotReady):
			return result, r, err
		case errors.Is(err, errNoLongSlot):
			r.failure, err = nil, ctx.Err()
		case errors.Is(err, errWriterWaits), errors.Is(r.failure, firn.ErrConflict): // the latter: events were removed while it read them
			r.failure, err = nil, ctx.Err()
			first.restarts++
		case errors.Is(r.failure, errNeedsOtherPlan):
			first.planHints, r.failure, err = r.planHints, nil, ctx.Err()
		}
	}
	return result, r, cmp.Or(r.failure, r.explainDeepJSON(err))
}

// isLocal reports whether an answer need not have all that the cluster has committed.
func isLocal(c firn.Consistency) bool { return c.Local || c.AtLeast > 0 }

// limited returns a context that ends at the ordinary time limit, or when the node stops.
func (x *Executor) limited(caller context.Context) (context.Context, context.CancelFunc) {
	return x.limitedTo(caller, x.timeMax)
}

// withinLimit does work that is no user's statement under the ordinary time limit, and explains its error.
func (x *Executor) withinLimit(caller context.Context, work func(context.Context) error) error {
	ctx, cancel := x.limited(caller)
	defer cancel()
	if err := work(ctx); err != nil {
		return x.explain(caller, ctx, "", 0, err)
	}
	return nil
}

func (x *Executor) limitedTo(caller context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(withQueueTime(caller, limit), limit)
	stop := context.AfterFunc(x.running, cancel)
	return ctx, func() { stop(); cancel() }
}

func (x *Executor) newRun(q *firn.SQLQuery, who Caller) (r run, err error) {
	if err := checkText(q.SQL); err != nil {
		return r, err
	}
	s := x.engine.Sight(x.now())
	r = run{SQLQuery: q, who: who, sight: s.Head(), needs: s.Head(), at: schema.Present, now: s.Now(), asked: s.Now(), engine: x.engine}
	if c := q.Consistency; isLocal(c) {
		r.needs = c.AtLeast
	}
	if q.At.IsZero() || q.At.Kind() == firn.PointEnd {
		return r, nil
	}
	if r.at, _, err = x.engine.Resolve(q.At, r.now); err != nil {
		return r, err
	}
	r.at = min(r.at, s.Head())
	r.needs, r.now = max(r.needs, r.at), q.At.Moment()
	if q.At.Kind() != firn.PointMoment && r.at > 0 {
		r.now, err = s.TimeAt(r.at)
	}
	return r, err
}

// awaitViews waits until the views that a statement uses may be able to answer it.
func (x *Executor) awaitViews(ctx context.Context, r *run) error {
	waitsFor := func(c *schema.Catalog, ready func(*schema.View) bool) *schema.View {
		for _, t := range r.tables {
			if l := c.Find(t.Name); t.used && l != nil && !ready(l) {
				return l
			}
		}
		return nil
	}
	built := func(l *schema.View) bool {
		return l.Serving != nil && (!r.events || l.Successor(l.Serving.Layout) == nil)
	}
	c, err := x.catalogs.AwaitFor(ctx, firstBuildWait, func(c *schema.Catalog) bool { return waitsFor(c, built) == nil })
	if l := waitsFor(c, built); l != nil && err == nil {
		return x.errUnbuilt(l)
	}
	// If it loses its rows meanwhile, the next attempt says so.
	ready := func(l *schema.View) bool { return l.Serving == nil || l.Serving.Answers(r.needs, x.now()) }
	mayGetReady := func(l *schema.View) bool { return ready(l) || !l.Paused }
	c, err = x.catalogs.Await(ctx, func(c *schema.Catalog) bool {
		return waitsFor(c, mayGetReady) != nil || c != r.catalog && waitsFor(c, ready) == nil
	})
	if l := waitsFor(c, mayGetReady); l != nil {
		return errPaused(l, r.needs)
	}
	if l := waitsFor(c, ready); l != nil && errors.Is(err, context.DeadlineExceeded) {
		return errLags(l, r.needs, queueTimeOf(ctx).limit)
	}
	return err
}

// answer runs the statement in the reader's snapshot.
func (r *run) answer(reader *reader, e *engine.Engine, now time.Time) (result firn.SQLResult, err error) {
	r.functions = sqlfunc.Statement{SQL: r.SQL, Now: r.now, Clock: r.asked}
	if r.words == shortScan {
		r.functions.BeforeMatch = r.countMatch
	}
	if err := r.findTables(reader); err != nil {
		return result, err
	}
	if err := r.findIncomplete(reader.DB); err != nil {
		return result, err
	}
	stmt, err := r.prepare(reader)
	again := false
	if err == nil {
		r.compiled = true
		again, err = r.choosePosition(now)
	}
	if again && err == nil {
		r.finish(stmt)
		stmt, err = r.prepare(reader)
	}
	if err == nil {
		err = r.bind(stmt)
	}
	if err == nil {
		r.store = e.Sight(now)
		r.findAbsentFields()
		result, err = r.collect(stmt)
	}
	r.finish(stmt)
	if reader.run = nil; errors.Is(r.failure, errNeedsOtherPlan) || errors.Is(r.failure, errNotReady) {
		return result, r.failure // an error of SQLite would cost the connection
	}
	if err = cmp.Or(r.functions.Err(), err); err != nil {
		return result, err
	}
	if err := r.checkAbsentFields(); err != nil {
		return result, err
	}
	result.Position = r.at
	r.translatePlan(&result)
	if result.Views, err = r.viewsUsed(reader); err != nil {
		return result, err
	}
	if result.Warnings = r.warnings; r.FailOnWarning && r.warnings != nil {
		return result, firn.Errorf(firn.ErrProgram, "the query is set to fail on a warning: %s", r.warnings[0].Message)
	}
	return result, nil
}

// choosePosition sets the one position at which all tables are read. It reports whether that is in
// the past of a view for which the present was prepared.
func (r *run) choosePosition(now time.Time) (again bool, err error) {
	asked, lowest := r.at, schema.Present
	for _, t := range r.tables {
		switch {
		case !t.used:
		case asked != schema.Present && !t.History:
			return false, firn.Errorf(firn.ErrInvalid, "the view %s keeps no history, so its past cannot be queried; omit at, or define it with history: true", t.Name)
		case !t.Answers(r.needs, now):
			return false, errNotReady
		default:
			lowest = min(lowest, t.Position)
		}
	}
	if r.at = min(asked, lowest); r.at == schema.Present {
		r.at = r.sight
	}
	for _, t := range r.tables {
		switch {
		case !t.used:
		case asked != schema.Present:
			if err := r.checkRetention(t); err != nil {
				return false, err
			}
		case t.Position > r.at:
			if earliest, err := r.earliestOf(t); err != nil || r.at < earliest {
				r.needs = earliest // the other views must catch up, which a paused one will not
				return false, cmp.Or(err, errNotReady)
			}
			again = true
		}
	}
	return again, nil
}
