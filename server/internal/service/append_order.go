package service

import (
	"context"
	"hash/maphash"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// A caller's pipelined appends to one stream are proposed in the order in which they came. Those with
// a command or their own times join that order through [Guard.InOrder]. An append that Apply sends
// back for a new search or check fails if a later one may have passed it.

// order is the place of a call of [Guard.InOrder]. It is zero for other calls.
type order struct {
	// Commands take their locks in order too. Otherwise one could hold a lock while it waits for
	// the turn of an earlier one that needs it.
	lock    *turn
	propose *turn
	ticket  ticket
}

type orderKey struct{}

func orderOf(ctx context.Context) order {
	o, _ := ctx.Value(orderKey{}).(order)
	return o
}

// InOrder runs call on a new goroutine. The append that it makes with the given context keeps its place
// among those of [Guard.AppendThen]. Its checks overlap with theirs.
func (g Guard) InOrder(ctx context.Context, writes []command.Write, call func(context.Context)) {
	s := g.s
	ticket, arrived := s.tickets.draw(ctx, writes), s.arrivals.enter(ctx)
	go func() {
		arrived.awaitEarlier()
		o := order{lock: s.lockTurns.take(ctx, writes), propose: s.turns.take(ctx, writes), ticket: ticket}
		s.arrivals.leave(arrived)
		defer o.propose.end()
		defer o.lock.end()
		call(context.WithValue(ctx, orderKey{}, o))
	}()
}

// proposeAppend proposes a checked append, and waits for its result.
func (s *Service) proposeAppend(ctx context.Context, start time.Time, events int, writes []command.Write, item command.Item) (done firn.Appended, err error) {
	r, err := s.current()
	if err != nil {
		return s.appended(start, events, writes, command.Result{}, err)
	}
	o := orderOf(ctx)
	if o.propose == nil {
		result, err := s.proposeTo(ctx, r, item)
		return s.appended(start, events, writes, result, err)
	}
	answered := make(chan struct{})
	a := pendingAppend{service: s, ctx: ctx, replica: r, item: item, start: start, events: events, writes: writes, ticket: o.ticket}
	a.done = func(result firn.Appended, failure error) {
		done, err = result, failure
		close(answered)
	}
	o.lock.end()
	a.proposeIn(o.propose)
	<-answered
	return done, err
}

// tickets counts appends by caller and stream, without a lock or an allocation. Pairs with the same hash
// share a counter, which at worst fails an append that could have been proposed again.
type tickets [1 << 14]atomic.Uint32

var ticketSeed = maphash.MakeSeed()

// ticket is zero unless its append writes to exactly one stream.
type ticket struct {
	counter *atomic.Uint32
	number  uint32
}

func (all *tickets) draw(ctx context.Context, writes []command.Write) ticket {
	var stream []byte
	for i := range writes {
		switch w := &writes[i]; {
		case len(w.Records) == 0:
		case stream == nil:
			stream = w.Stream
		case string(stream) != string(w.Stream):
			return ticket{}
		}
	}
	if stream == nil {
		return ticket{}
	}
	hash := maphash.Bytes(ticketSeed, stream) ^ maphash.Comparable(ticketSeed, senderOf(ctx))
	counter := &all[hash%uint64(len(all))]
	return ticket{counter, counter.Add(1)}
}

// isLatest reports whether the caller has sent no later append to the stream.
func (t ticket) isLatest() bool { return t.counter == nil || t.counter.Load() == t.number }
