package query

import (
	"context"
	"sync/atomic"
	"time"
)

// queueTime adds up how long a query has waited for a slot and for cores. A nil one counts nothing.
type queueTime struct {
	began time.Time // when the query came
	total atomic.Int64
}

type queueTimeKey struct{}

func withQueueTime(ctx context.Context) context.Context {
	return context.WithValue(ctx, queueTimeKey{}, &queueTime{began: time.Now()})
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

// queued returns the total, and whether it is a tenth or more of the query's time. The query may then
// not be to blame for a timeout.
func (q *queueTime) queued() (_ time.Duration, isLong bool) {
	if q == nil {
		return 0, false
	}
	total := q.sum()
	return total.Round(time.Millisecond), total > 0 && total >= time.Since(q.began)/10
}
