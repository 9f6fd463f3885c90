package group

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// Consumer is one consumer of a group. Only one goroutine may call Next. The
// other methods are safe for concurrent use.
type Consumer struct {
	c     *Coordinator
	limit uint32        // maximum number of deliveries at the same time, without prefetch; 0: as many as the group allows
	woken chan struct{} // it has got a delivery, or is drained
	gone  chan struct{} // closed by Close

	// Guarded by c.mu.
	closed   bool
	leaving  bool    // it has given an event back, so it gets no more
	detached bool    // see Detach
	draining bool    // see Drain
	holds    int     // number of unanswered deliveries
	got      []*item // deliveries that Next has not returned yet
	joined   uint64  // its number in the order of joining
	slots    int     // that it owns, in a pinned group
	pinned   queue   // the ready events of these slots
	caller   Caller
	since    time.Time

	// Guarded by c.mu; see prefetch.go.
	prefetch        uint32
	buffers         bool // it has had a prefetch
	holdsUnbuffered int
	holdsIsolated   bool

	silentSince time.Time // when it last let a lease expire; zero: it has answered since. See silent.go
}

// ErrClosed is the error of a closed consumer.
var ErrClosed = errors.New("the consumer is closed")

// Delivery is an event for a consumer, in its stored form.
type Delivery struct {
	record.Stored // the consumer must not change the bytes
	Token         firn.Token
	Attempt       uint32
	Replay        bool
	LastAttempt   bool
}

// Consume adds a consumer to the group. It gets at most inFlight deliveries at
// the same time, and never more than the group allows. 0 means the group's
// limit.
func (c *Coordinator) Consume(inFlight uint32) (*Consumer, error) {
	if err := c.Stopped(); err != nil {
		return nil, err
	}
	consumer := &Consumer{c: c, limit: inFlight, woken: make(chan struct{}, 1), gone: make(chan struct{})}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.over != nil {
		return nil, c.over
	}
	c.consumers[consumer] = struct{}{}
	c.joined++
	consumer.joined, consumer.since = c.joined, c.o.Now()
	c.rebalance()
	c.dispatch()
	c.poke()
	return consumer, nil
}

// Next waits until there is a delivery, and returns at least one and at most
// most of them. Their events are visible at that moment. The error is that of the
// context, or the reason why the coordinator has ended.
func (u *Consumer) Next(ctx context.Context, most int) ([]Delivery, error) {
	deliveries, err := u.nextVisible(ctx, most)
	if len(deliveries) > 0 || err != nil {
		return deliveries, err
	}
	waiting := ctx
	if ctx.Err() != nil { // a caller that does not wait still gets what follows hidden events
		var cancel context.CancelFunc
		waiting, cancel = context.WithTimeout(context.WithoutCancel(ctx), passingTime)
		defer cancel()
	}
	for len(deliveries) == 0 && err == nil {
		deliveries, err = u.nextVisible(waiting, most)
	}
	if err != nil && err == waiting.Err() {
		err = ctx.Err()
	}
	return deliveries, err
}

// passingTime is enough for the loop to pass hidden events and offer the next ones.
const passingTime = 100 * time.Millisecond

// nextVisible waits for deliveries and returns the visible ones, which may be none.
func (u *Consumer) nextVisible(ctx context.Context, most int) ([]Delivery, error) {
	c := u.c
	items, err := u.next(ctx, most)
	if err != nil {
		return nil, err
	}
	hidden, err := c.reader.hiddenItems(items)
	if err != nil {
		return nil, err
	}
	deliveries, handed := make([]Delivery, 0, len(items)), make([]*item, 0, len(items))
	erasedAt := c.o.Engine.ErasedAt() // before the records are brought up to date
	c.mu.Lock()
	settings := c.group
	for i, it := range items {
		if it.consumer != u {
			continue // its lease has already ended
		}
		if hidden[i] && !planted.Is(planted.HiddenHandedOut) || it.hidden {
			c.withdraw(it, it.number)
			continue
		}
		deliveries = append(deliveries, Delivery{
			Stored: record.Stored{Stream: it.stream, Position: it.position, Bytes: it.stored},
			Token:  firn.Token{Epoch: c.o.Epoch, Number: it.number}, Attempt: it.attempts + 1, Replay: it.replay,
			LastAttempt: it.isLastAttempt(&settings),
		})
		handed = append(handed, it)
		it.erasedAt, it.outdated = erasedAt, false
		c.drop(it)
	}
	cold := slices.ContainsFunc(deliveries, func(d Delivery) bool { return d.Bytes == nil && c.reader.isArchived(d.Position) })
	for _, it := range handed {
		it.fetching = cold
	}
	c.mu.Unlock()
	c.poke() // there is space for more events
	if cold && !c.fetch(ctx, deliveries, handed) {
		return nil, ctx.Err()
	}
	there := deliveries[:0]
	for i, d := range deliveries {
		err := c.reader.loadCurrent(c.ctx, &d)
		if errors.Is(err, firn.ErrNotFound) { // scavenged just now
			c.mu.Lock()
			c.withdraw(handed[i], d.Token.Number)
			c.mu.Unlock()
			continue
		}
		if err != nil {
			return nil, err
		}
		if selected, err := c.reader.stillSelects(&settings, &d.Stored); err != nil {
			return nil, err
		} else if selected {
			there = append(there, d)
		} else {
			c.skip(handed[i], d.Token.Number)
		}
	}
	return there, nil
}

// withdraw ends a delivery whose event was hidden before the consumer got it, unless
// the delivery has ended or is void. The caller holds mu.
func (c *Coordinator) withdraw(it *item, number uint64) {
	if c.delivered[number] == it {
		c.pace.refund(it)
		c.undo(it)
		c.answerHidden(it)
	}
}

func (u *Consumer) next(ctx context.Context, most int) ([]*item, error) {
	c := u.c
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		if err := u.refusal(); err != nil {
			return nil, err
		}
		if u.isDrained() {
			return nil, ErrDrained
		}
		n := min(len(u.got), max(1, most))
		items := u.got[:n:n]
		u.got = u.got[n:]
		for share := c.share(u, most); len(items) < share; {
			q := c.queueFor(u)
			if q == nil {
				break
			}
			items = append(items, c.hand(u, q.pop()))
		}
		if len(items) > 0 {
			if c.group.Strategy == firn.ToSingle {
				c.dispatch() // it may be the next consumer's turn
			}
			return items, nil
		}
		c.waiting = append(c.waiting, u)
		c.mu.Unlock()
		var err error
		select {
		case <-u.woken:
		case <-u.gone:
		case <-c.ended:
		case <-ctx.Done():
			err = ctx.Err()
		}
		c.mu.Lock()
		if i := slices.Index(c.waiting, u); i >= 0 {
			c.waiting = slices.Delete(c.waiting, i, i+1)
		}
		if err != nil {
			got := u.got
			u.got = nil
			c.takeBack(got)
			return nil, err
		}
	}
}

// refusal returns why the consumer gets no more events, or nil.
func (u *Consumer) refusal() error {
	if u.c.over != nil {
		return u.c.over
	}
	if u.closed {
		return ErrClosed
	}
	return nil
}

func (u *Consumer) room() bool {
	return !u.leaving && u.holds < u.most() && !u.yields()
}

// most returns how many deliveries the consumer may hold. In a paced group, that is as many as it can
// start at once. One that has not said so, or has only named the size of its buffer, gets one.
func (u *Consumer) most() int {
	if g := &u.c.group; IsPaced(g) {
		if u.caller.Protocol == "kurrentdb" {
			return 1
		}
		return int(min(g.InFlight, max(1, u.limit)))
	}
	if u.limit > 0 {
		return int(min(uint64(u.c.group.InFlight), uint64(u.limit)+uint64(u.prefetch)))
	}
	return int(u.c.group.InFlight)
}

// Close gives unanswered deliveries back. The oldest one counts as a failed
// attempt. So an event that makes its consumers crash is parked after enough
// attempts.
func (u *Consumer) Close() error {
	c := u.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if u.closed {
		return nil
	}
	u.closed, u.leaving = true, true
	c.rebalance()
	close(u.gone)
	delete(c.consumers, u)
	var back []*item
	var oldest *item
	for _, it := range c.delivered {
		if it.consumer == u {
			c.pace.orphan(&c.group, it)
			back = append(back, it)
			if !it.fetching && (oldest == nil || it.number < oldest.number) {
				oldest = it
			}
		}
	}
	u.got = nil
	if oldest != nil {
		back = slices.DeleteFunc(back, func(it *item) bool { return it == oldest })
		c.fail(oldest, reasonGone)
	}
	c.takeBack(back)
	c.poke()
	return nil
}
