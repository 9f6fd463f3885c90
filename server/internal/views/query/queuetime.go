package query

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// queueTime adds up how long a query has waited for a slot and for cores. A nil one counts nothing.
type queueTime struct {
	began time.Time     // when the query came
	limit time.Duration // of the query, for messages
	total atomic.Int64
}

type queueTimeKey struct{}

func withQueueTime(ctx context.Context, limit time.Duration) context.Context {
	if limit > firn.SQLTimeMax { // a client sends what is left of its timeout
		limit = limit.Round(time.Second)
	}
	return context.WithValue(ctx, queueTimeKey{}, &queueTime{began: time.Now(), limit: limit})
}

func queueTimeOf(ctx context.Context) *queueTime {
	q, _ := ctx.Value(queueTimeKey{}).(*queueTime)
	return q
}

func (q *queueTime) begin() (end func()) {
	if q == nil {
		return func() {}
	}
	began := time.Now()
	return func() { q.total.Add(int64(time.Since(began))) }
}

func (q *queueTime) sum() time.Duration { return time.Duration(q.total.Load()) }

// isLong reports whether the query was queued for a tenth or more of its time.
func (q *queueTime) isLong() bool { return q != nil && q.sum() > time.Since(q.began)/10 }

// errExceeded advises to narrow the query only if it has had a real chance to run.
func (q *queueTime) errExceeded(limit string) *firn.Error {
	queued, all := q.sum(), time.Since(q.began)
	advice := "try again when the node is less busy, or use another node"
	if all-queued > all/10 {
		advice = "narrow it if it is slow on an idle node too, or else " + advice
	}
	return firn.Errorf(firn.ErrTimeout, "the query exceeded %s: it was queued for %v, and ran for %v; %s",
		limit, queued.Round(time.Millisecond), (all - queued).Round(time.Millisecond), advice)
}
