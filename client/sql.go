package client

import (
	"context"
	"crypto/sha256"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/rewatch"
	"github.com/firndb/firn/server/wire"
)

// SQL answers one SELECT; see [firn.Views]. A query that has met its time limit is not run
// again. While a view is first built, other nodes are asked, and the error with the progress is
// returned within a few seconds. A node of Firn 0.6 ignores q.Timeout.
func (c *Client) SQL(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error) {
	if err := q.Check(); err != nil {
		return firn.SQLResult{}, err
	}
	body := wire.AppendBody(nil, &wire.SQL{Query: q})
	return askViews(ctx, c.newViewTries(q.Consistency, ""), func(t *tries) (firn.SQLResult, error) {
		f, err := t.begin(ctx, wire.KindSQL, body)
		if errors.Is(err, firn.ErrUnsupported) && q.Timeout > 0 { // For Firn 0.6: its ordinary limit may be enough.
			ordinary := wire.SQL{Query: q}
			ordinary.Query.Timeout = 0
			f, err = t.begin(ctx, wire.KindSQL, wire.AppendBody(nil, &ordinary))
		}
		if err != nil {
			return firn.SQLResult{}, err
		}
		defer f.end()
		return f.nextAnswer(ctx, t.queryDeadline(q.Timeout))
	})
}

// queryDeadline leaves a query that starts now the time to meet the node's limit, whose error
// says more than a missing answer.
func (t *tries) queryDeadline(timeout time.Duration) time.Time {
	limit := time.Now().Add(max(timeout, firn.SQLTimeMax)).Add(t.client.o.KeepAlive)
	return time.Now().Add(max(time.Until(t.deadline), time.Until(limit)))
}

// nextAnswer joins the frames of one answer. The deadline is for the first of them.
func (f *flow) nextAnswer(ctx context.Context, deadline time.Time) (none firn.SQLResult, _ error) {
	var first wire.SQLRows // parsing appends to its rows
	for {
		got, err := f.next(ctx, deadline)
		if err != nil {
			return none, err
		}
		switch got.kind {
		case wire.KindSQLRows:
			if err := wire.ParseInto(&first, got.body); err != nil {
				return none, err
			}
			deadline = time.Now().Add(f.conn.client.o.Timeout)
		case wire.KindSQLAnswer:
			last := wire.SQLAnswer{Result: firn.SQLResult{Rows: first.Rows}}
			if err := wire.ParseInto(&last, got.body); err != nil {
				return none, err
			}
			return last.Result, nil
		default:
			return none, unexpected(wire.KindSQL, &wire.Plain{Is: got.kind})
		}
	}
}

// WatchSQL yields the answer to a query, and yields it again whenever it has changed; see
// [firn.Views]. If the connection is lost, it continues on another node. Positions never
// decrease, and no answer equals the one before it. It ends with ErrOtherHistory if the store
// was restored meanwhile. Like subscriptions, watches go to the followers in turn.
func (c *Client) WatchSQL(ctx context.Context, q firn.SQLQuery) iter.Seq2[firn.SQLResult, error] {
	q = q.Clone()
	q.Timeout = 0 // each run has the ordinary limit
	if err := q.Check(); err != nil {
		return failed[firn.SQLResult](err)
	}
	return func(yield func(firn.SQLResult, error) bool) {
		t := c.newViewTries(q.Consistency, "")
		t.watches, t.follows, t.spread = true, true, !t.local
		if t.spread {
			t.count = int(c.followed.Add(1))
		}
		w := watching{query: q, tries: t}
		rewatch.Run(ctx, yield, func(yield func(firn.SQLResult, error) bool) error {
			w.yield, w.sum = yield, [sha256.Size]byte{}
			t.last, t.said = nil, nil // or later errors would wrap the failure
			t.progress()
			_, err := askViews(ctx, t, func(*tries) (struct{}, error) { return struct{}{}, w.attempt(ctx) })
			return err
		})
	}
}

// watching is a running WatchSQL. It may use several connections, one after the other.
type watching struct {
	query firn.SQLQuery
	tries *viewTries
	yield func(firn.SQLResult, error) bool

	// Of the last answer. A sum is kept, because the caller may change the answer.
	sum      [sha256.Size]byte
	position firn.Position
}

// attempt watches until the connection fails. It returns nil if the caller wants no more.
func (w *watching) attempt(ctx context.Context) error {
	t := w.tries
	if t.local {
		t.consistency.AtLeast = max(t.consistency.AtLeast, w.position)
	}
	m := wire.WatchSQL{Query: w.query, Credit: t.client.o.credit(wire.KindWatchSQL)}
	m.Query.Consistency = t.consistency
	f, err := t.begin(ctx, wire.KindWatchSQL, wire.AppendBody(nil, &m))
	if err != nil {
		return err
	}
	defer f.end()
	deadline := t.queryDeadline(0)
	if err := t.awaitStart(ctx, f); err != nil {
		return err
	}
	result, err := f.nextAnswer(ctx, deadline)
	if err != nil {
		return err
	}
	t.patient, t.refusals = true, nil
	defer t.progress() // the wait for a change does not count
	for ; err == nil; result, err = f.nextAnswer(ctx, time.Time{}) {
		if w.advance(result) && !w.yield(result, nil) {
			return nil
		}
	}
	return err
}

// advance notes an answer, and reports whether it is news to the caller.
func (w *watching) advance(result firn.SQLResult) bool {
	if result.Position < w.position {
		return false
	}
	w.position, result.Position = result.Position, 0
	before := w.sum
	w.sum = sha256.Sum256(wire.AppendBody(nil, &wire.SQLAnswer{Result: result}))
	return w.sum != before
}
