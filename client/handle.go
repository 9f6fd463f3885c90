package client

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// HandleOptions configure [Handle]. Zero means the default.
type HandleOptions struct {
	// Parallel is how many events are handled at a time. Default 1.
	Parallel int

	// Batch limits prefetching: Handle takes up to Batch-1 more deliveries than it
	// handles at a time, and sends their answers together. It takes only what the
	// handlers finish in about 25 ms, so slow handlers get one at a time. An event that
	// was hidden or erased while it waited is not handled from the buffer. Default 256.
	//
	// With 1, a crash repeats only the running handlers, and a group's only handler
	// gets the events of all streams in position order.
	Batch int

	// Logger gets handlers that lose their lease, each [NotNow], and answers
	// that did not count. With nil, only the first two are logged, to [slog.Default].
	Logger *slog.Logger
}

func (o HandleOptions) withDefaults() (HandleOptions, error) {
	const most = 1 << 16
	if o.Parallel < 0 || o.Parallel > most || o.Batch < 0 || o.Batch > most {
		return o, firn.Errorf(firn.ErrInvalid, "the handler count is %d and the batch size is %d; each must be 1 to %d", o.Parallel, o.Batch, most)
	}
	o.Parallel, o.Batch = max(o.Parallel, 1), cmp.Or(o.Batch, batchDefault)
	return o, nil
}

// Handle consumes the events of a group: it calls handle for each delivery,
// until ctx ends or an error ends it. db can be any store with consumer groups,
// also an embedded one.
//
// If handle returns nil, the event is acknowledged. After an error, the event
// is delivered again, with the group's backoff, and parked after its last
// attempt; the text of the error is kept as the reason. To change that, wrap
// the error with [RetryAfter], [NotNow], [Park] or [Stop]. In an ordered group the events
// of one stream are handled one after the other, whatever Parallel is.
//
// The context of a handler ends a little before the lease of its delivery. It
// does not end with ctx: when ctx ends, Handle lets running handlers finish,
// sends their answers, returns the other deliveries to the group, and returns
// nil.
//
// If a handler runs on after its context has ended, Handle extends the lease, so
// that its result still counts. It does so for ten leases or one minute, whichever
// is longer.
//
// An event may be delivered again, here or elsewhere, if the answer did not
// arrive in time or the program crashed. So handle must tolerate being called
// twice for the same event.
func Handle(ctx context.Context, db firn.Groups, group string, o HandleOptions, handle func(context.Context, firn.Delivery) error) error {
	o, err := o.withDefaults()
	if err != nil {
		return err
	}
	info, err := db.GroupInfo(ctx, group)
	if err != nil {
		return unlessOver(ctx, err)
	}
	for {
		if err := consume(ctx, db, info.Group, o, handle); !errors.Is(err, errLate) {
			return err
		}
	}
}

// errLate says that a delivery waited for its turn until its lease was nearly
// over. The end of the lease would count as an attempt, although the event was
// not handled. Deliveries can only be returned by a consumer that closes, so
// Handle continues with a new one.
var errLate = errors.New("deliveries were queued for longer than their lease")

// consume is Handle with one consumer.
func consume(ctx context.Context, db firn.Groups, group firn.Group, o HandleOptions, handle func(context.Context, firn.Delivery) error) (err error) {
	stopping, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	h := &handling{
		group: group, handle: handle, o: o,
		log:      cmp.Or(o.Logger, slog.New(slog.DiscardHandler)).With("group", group.Name),
		faultLog: cmp.Or(o.Logger, slog.Default()).With("group", group.Name),
		// The running handlers finish even if ctx has ended.
		ctx: context.WithoutCancel(ctx), stopping: stopping, stop: stop,
		turns: turns{free: o.Parallel}, lanes: make(map[string][]taken),
		idle: make(chan taken), answers: make(chan outcome, o.Parallel+o.Batch),
	}
	if h.consumer, err = db.Consume(ctx, group.Name, uint32(o.Parallel)); err != nil {
		return unlessOver(ctx, err)
	}
	settled := make(chan struct{})
	go func() {
		defer close(settled)
		h.settle(o.Parallel + o.Batch)
	}()
	for d, deliveryErr := range h.consumer.Deliveries(stopping) {
		if deliveryErr != nil {
			err = deliveryErr
			break
		}
		h.start(d)
	}
	close(h.idle)
	h.working.Wait()
	close(h.answers)
	<-settled
	if closeErr := h.consumer.Close(); err == nil {
		err = closeErr
	}
	var stopped *stopError
	if errors.As(context.Cause(stopping), &stopped) {
		return stopped.error
	}
	// Deliveries reports the end of its context as an error.
	if errors.Is(context.Cause(stopping), errLate) && (err == nil || errors.Is(err, context.Canceled)) {
		return errLate
	}
	return unlessOver(ctx, err)
}

// unlessOver returns err, or nil if ctx has ended, because then the error is
// expected.
func unlessOver(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// handling is one call of Handle.
type handling struct {
	// Set by Handle, then only read.
	group    firn.Group
	log      *slog.Logger
	faultLog *slog.Logger
	o        HandleOptions
	handle   func(context.Context, firn.Delivery) error
	ctx      context.Context // for the handlers; never ends
	stopping context.Context // ends when no further handler may start
	stop     context.CancelCauseFunc
	consumer firn.Consumer

	turns   turns      // of the deliveries, in the order in which they arrived
	idle    chan taken // workers without a delivery receive from it
	answers chan outcome
	working sync.WaitGroup // counts the workers
	pace    pace
	buffers atomic.Bool // the consumer has prefetched

	mu    sync.Mutex
	lanes map[string][]taken // by stream: the deliveries that wait until an earlier one of their stream is handled
}

// taken is a delivery and the time by which its handler must finish. That is a
// little before the end of the lease, so that the answer arrives in time.
type taken struct {
	firn.Delivery
	since time.Time // when it was taken
	until time.Time
	turn  <-chan struct{} // closed when its handler may run
}

// outcome is the answer to a delivery, or its release from the buffer.
type outcome struct {
	firn.Settlement
	released bool
}

// leaseMargin is the part of a lease (a tenth) that is reserved for sending the
// answer, at most leaseMarginMax.
const (
	leaseMargin    = 10
	leaseMarginMax = time.Second
)

// start starts to handle a delivery. If an earlier delivery of the same stream
// is still being handled, the new one waits. In an ordered group that happens
// only if a lease ended before its handler did.
func (h *handling) start(d firn.Delivery) {
	lease, now := h.group.Lease, time.Now()
	t := taken{Delivery: d, since: now, until: now.Add(lease - min(lease/leaseMargin, leaseMarginMax))}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.group.Unordered {
		if waiting, busy := h.lanes[d.Event.Stream]; busy {
			h.lanes[d.Event.Stream] = append(waiting, t)
			return
		}
		h.lanes[d.Event.Stream] = nil
	}
	t.turn = h.turns.next()
	select {
	case h.idle <- t:
	default:
		h.working.Go(func() { h.worker(t) })
	}
}

// worker handles deliveries until there are no more. It is reused, because growing
// the stack of a new goroutine can cost more than the handler does.
func (h *handling) worker(t taken) {
	for more := true; more; t, more = <-h.idle {
		if h.group.Unordered {
			h.work(t)
		} else {
			h.lane(t)
		}
	}
}

// lane handles the deliveries of one stream until none is left.
func (h *handling) lane(t taken) {
	stream := t.Event.Stream
	for {
		h.work(t)
		h.mu.Lock()
		behind := h.lanes[stream]
		if len(behind) == 0 {
			delete(h.lanes, stream)
			h.mu.Unlock()
			return
		}
		t, h.lanes[stream] = behind[0], behind[1:]
		t.turn = h.turns.next()
		h.mu.Unlock()
	}
}

// work handles a delivery when it is its turn. If Handle is stopping, or the
// lease is nearly over, it returns the delivery to the group.
func (h *handling) work(t taken) {
	if !h.awaitTurn(t) {
		return
	}
	defer h.turns.pass()
	if h.stopping.Err() != nil {
		h.giveBack(t)
		return
	}
	if !time.Now().Before(t.until) {
		h.late(t)
		return
	}
	ctx, cancel := context.WithDeadline(h.ctx, t.until)
	defer cancel()
	if !h.stillDue(ctx, t) {
		return
	}
	began := time.Now()
	err := h.handleWithLease(ctx, t)
	h.pace.add(time.Since(began), h.o.Batch)
	var stopped *stopError
	if errors.As(err, &stopped) {
		h.stop(stopped)
		h.giveBack(t)
		return
	}
	answer := answerTo(t.Token, err)
	if answer.Outcome == firn.NotNow {
		h.faultLog.Info("a handler said not now", "stream", t.Event.Stream, "position", t.Event.Position, "delay", answer.Delay, "reason", answer.Reason)
	}
	h.answers <- outcome{Settlement: answer}
}

// awaitTurn reports whether a delivery has got its turn. If not, it is returned to the group.
func (h *handling) awaitTurn(t taken) bool {
	until, buffered := t.until, h.buffers.Load()
	if buffered {
		until = t.since.Add(min(bufferedMax, h.group.Lease/3))
	}
	late := time.NewTimer(time.Until(until))
	defer late.Stop()
	select {
	case <-t.turn:
		return true
	case <-late.C:
		if buffered {
			h.pace.reset()
			h.answers <- outcome{Settlement: firn.Settlement{Token: t.Token}, released: true}
		} else {
			h.late(t)
		}
	case <-h.stopping.Done():
		h.giveBack(t)
	}
	h.turns.withdraw(t.turn)
	return false
}

// stillDue reports whether a delivery that has waited may be handled. If not, it is
// answered.
func (h *handling) stillDue(ctx context.Context, t taken) bool {
	due, err := true, error(nil)
	switch c := h.consumer.(type) {
	case *consumer:
		due, err = c.stillDue(ctx, t.Token, t.since)
	case embeddedConsumer:
		due, err = stillDueEmbedded(ctx, c, t.Token, t.since)
	}
	if err != nil {
		h.stop(errLate) // a new consumer gets what is still due
		h.giveBack(t)
	}
	return due
}

// late returns a delivery that can no longer be handled within its lease.
func (h *handling) late(t taken) {
	h.log.Warn("a delivery was queued until its lease nearly expired, and will be redelivered; make handlers return when their context ends", "stream", t.Event.Stream, "position", t.Event.Position)
	h.stop(errLate)
	h.giveBack(t)
}

func (h *handling) giveBack(t taken) {
	h.answers <- outcome{Settlement: firn.Settlement{Token: t.Token, Outcome: firn.GiveBack}}
}

// settle sends the answers. Each call has all answers that were ready when the
// previous call ended.
func (h *handling) settle(most int) {
	var some []outcome
	for first := range h.answers {
		some = append(some[:0], first)
		for more := true; more && len(some) < most; {
			select {
			case next, open := <-h.answers:
				if more = open; open {
					some = append(some, next)
				}
			default:
				more = false
			}
		}
		h.send(some)
	}
}

// send adjusts the buffer first, because the node refills it as soon as it has the answers.
func (h *handling) send(outcomes []outcome) {
	ctx, cancel := context.WithTimeout(h.ctx, h.group.Lease)
	defer cancel()
	answers := make([]firn.Settlement, 0, len(outcomes))
	var release []firn.Token
	for _, o := range outcomes {
		if o.released {
			release = append(release, o.Token)
		} else {
			answers = append(answers, o.Settlement)
		}
	}
	if err := h.adjustBuffer(ctx, release); err != nil {
		h.stop(errLate) // what the node prefetches for this consumer is unknown
		for _, token := range release {
			answers = append(answers, firn.Settlement{Token: token, Outcome: firn.GiveBack})
		}
	}
	if len(answers) == 0 {
		return
	}
	if err := h.consumer.Settle(ctx, answers...); err != nil {
		h.log.Warn("responses were not recorded; their events will be redelivered", "answers", len(answers), "error", err)
	}
}
