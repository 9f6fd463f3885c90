package webhook

import (
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// queue is a group with events of as many streams.
type queue struct {
	anyGroups
	group firn.Group

	mu      sync.Mutex
	due     []firn.Delivery
	held    map[uint64]firn.Delivery // by the number of the token
	added   chan struct{}            // signals that due has grown
	settled map[firn.Outcome][]firn.Position
	all     func() // called once everything is settled
}

func newQueue(events int) *queue {
	q := &queue{
		group: firn.Group{Lease: time.Minute, RetryMin: time.Second, RetryMax: time.Hour, MaxAttempts: 10},
		held:  map[uint64]firn.Delivery{}, added: make(chan struct{}, 1), settled: map[firn.Outcome][]firn.Position{},
	}
	for i := range events {
		d := delivery()
		d.Event.ID, d.Event.Position, d.Event.Stream, d.Attempt = firn.ID{15: byte(i)}, firn.Position(i), string(rune('a'+i)), 1
		d.Token.Number = uint64(i)
		q.due = append(q.due, d)
	}
	return q
}

func (q *queue) GroupInfo(context.Context, string) (firn.GroupInfo, error) {
	return firn.GroupInfo{Group: q.group}, nil
}

func (q *queue) Consume(_ context.Context, _ string, most uint32) (firn.Consumer, error) {
	return &queueConsumer{queue: q, room: make(chan struct{}, most)}, nil
}

func (q *queue) add(d firn.Delivery) {
	q.due = append(q.due, d)
	slices.SortFunc(q.due, func(a, b firn.Delivery) int { return int(a.Event.Position) - int(b.Event.Position) })
	select {
	case q.added <- struct{}{}:
	default:
	}
}

type queueConsumer struct {
	*queue
	room chan struct{} // holds one for each delivery that is out
	left bool          // gives back, and gets nothing more
}

func (c *queueConsumer) Deliveries(ctx context.Context) iter.Seq2[firn.Delivery, error] {
	return func(yield func(firn.Delivery, error) bool) {
		for {
			select {
			case c.room <- struct{}{}:
			case <-ctx.Done():
				return
			}
			for {
				c.mu.Lock()
				if len(c.due) > 0 && !c.left {
					break
				}
				c.mu.Unlock()
				select {
				case <-c.added:
				case <-ctx.Done():
					return
				}
			}
			d := c.due[0]
			c.due = c.due[1:]
			c.held[d.Token.Number] = d
			c.mu.Unlock()
			if !yield(d, nil) {
				return
			}
		}
	}
}

func (c *queueConsumer) Settle(_ context.Context, answers ...firn.Settlement) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range answers {
		d := c.held[a.Token.Number]
		delete(c.held, a.Token.Number)
		<-c.room
		switch {
		case a.Outcome == firn.GiveBack:
			c.left = true
			c.add(d)
		case a.Outcome == firn.RetryLater && d.Attempt < c.group.MaxAttempts:
			pause := cmp.Or(a.Delay, groupBackoff(&c.group, int(d.Attempt)))
			d.Attempt++
			time.AfterFunc(pause, func() {
				c.mu.Lock()
				defer c.mu.Unlock()
				c.add(d)
			})
		default:
			c.settled[a.Outcome] = append(c.settled[a.Outcome], d.Event.Position)
		}
	}
	n := 0
	for _, some := range c.settled {
		n += len(some)
	}
	if n == 5 {
		c.all()
	}
	return nil
}

func (c *queueConsumer) Close() error { return nil }

// receiver answers requests without a network.
type receiver func(id string) (status int, retryAfter string)

func (r receiver) RoundTrip(request *http.Request) (*http.Response, error) {
	status, retryAfter := r(request.Header.Get("Ce-Id"))
	return &http.Response{StatusCode: status, Status: http.StatusText(status), Header: http.Header{"Retry-After": {retryAfter}}, Body: io.NopCloser(strings.NewReader(""))}, nil
}

// consume sends five events to a receiver until all are settled.
func consume(t *testing.T, o client.HandleOptions, answer receiver) *queue {
	q := newQueue(5)
	ctx, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
	defer cancel()
	q.all = cancel
	p := &Post{URL: "http://receiver", Binary: true, Timeout: time.Minute, Client: &http.Client{Transport: answer}}
	if err := Handle(ctx, q, "g", o, func(time.Duration) {}, p.Handle); err != nil {
		t.Error(err)
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		t.Errorf("after a day, only this is settled: %v", q.settled)
	}
	return q
}

// TestReceiverIsAway: while the receiver takes nothing, it gets one request at a
// time, no sooner than it said, and no event is parked.
func TestReceiverIsAway(t *testing.T) {
	for _, c := range []struct {
		status     int
		retryAfter string
		most       int32 // requests while it is away
	}{
		{http.StatusServiceUnavailable, "600", 4 + 5},
		{http.StatusTooManyRequests, "600", 4 + 5},
		{http.StatusServiceUnavailable, "", 4 + 125},
		{http.StatusBadGateway, "", 4 + 250},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var refused atomic.Int32
			q := consume(t, client.HandleOptions{Parallel: 4}, func(string) (int, string) {
				if time.Since(began) < time.Hour-10*time.Minute {
					refused.Add(1)
					return c.status, c.retryAfter
				}
				return 204, ""
			})
			if len(q.settled[firn.Ack]) != 5 || refused.Load() > c.most || refused.Load() < 5 {
				t.Errorf("%d with Retry-After %q: %d requests were refused, %v", c.status, c.retryAfter, refused.Load(), q.settled)
			}
		})
	}
}

// TestRetryAfterGivesNoLessTime: a receiver that fails with a short Retry-After has
// as long to recover as one that says nothing.
func TestRetryAfterGivesNoLessTime(t *testing.T) {
	for _, retryAfter := range []string{"", "1", "100"} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			q := consume(t, client.HandleOptions{}, func(string) (int, string) {
				if time.Since(began) < 8*time.Minute {
					return http.StatusInternalServerError, retryAfter
				}
				return 204, ""
			})
			if len(q.settled[firn.Ack]) != 5 {
				t.Errorf("with Retry-After %q: %v", retryAfter, q.settled)
			}
		})
	}
}

// TestOneEventBreaksTheReceiver: behind a gateway, that looks like a receiver that
// is away. The other events are sent all the same.
func TestOneEventBreaksTheReceiver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := consume(t, client.HandleOptions{}, func(id string) (int, string) {
			if id == (firn.ID{}).String() {
				return http.StatusBadGateway, ""
			}
			return 204, ""
		})
		if len(q.settled[firn.Ack]) != 4 || !slices.Equal(q.settled[firn.RetryLater], []firn.Position{0}) {
			t.Errorf("%v", q.settled)
		}
	})
}

// TestWaitingIsNoAttempt: events that were taken ahead and cannot be sent within
// their lease go back to the group, and are sent later.
func TestWaitingIsNoAttempt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := consume(t, client.HandleOptions{Batch: 5}, func(string) (int, string) {
			time.Sleep(25 * time.Second)
			return 204, ""
		})
		if len(q.settled[firn.Ack]) != 5 {
			t.Errorf("%v", q.settled)
		}
	})
}
