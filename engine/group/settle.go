package group

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// call is a Settle that waits until its answers are stored. The coordinator's
// mu does not guard it, because only the loop counts left down.
type call struct {
	left   int
	voided int
	err    error
	done   chan struct{}
}

// finish counts one answer as finished; it is stored if err is nil. w may be
// nil.
func (w *call) finish(err error) {
	if w == nil {
		return
	}
	if w.err == nil {
		w.err = err
	}
	if w.left--; w.left == 0 {
		close(w.done)
	}
}

// void counts one answer as finished that changed nothing.
func (w *call) void() {
	if w != nil {
		w.voided++
		w.finish(nil)
	}
}

// Settle answers deliveries, and returns when a majority has stored the
// answers. void is the number of tokens that were no longer valid; their
// answers change nothing.
func (u *Consumer) Settle(ctx context.Context, answers []firn.Settlement) (void int, err error) {
	return u.Answer(answers)(ctx)
}

// Answer is Settle in two parts: it takes the answers without blocking, and wait
// returns the result.
func (u *Consumer) Answer(answers []firn.Settlement) (wait func(context.Context) (void int, err error)) {
	w := &call{done: make(chan struct{})}
	void, waits, err := u.answer(answers, w)
	return func(ctx context.Context) (int, error) {
		if err != nil || !waits {
			return void, err
		}
		select {
		case <-w.done:
			return void + w.voided, w.err
		case <-ctx.Done():
			return void, firn.Errorf(firn.ErrUnknown, "the request ended while the acknowledgements were being stored (%v); events whose acknowledgement was lost will be redelivered", ctx.Err())
		}
	}
}

func checkAnswer(a *firn.Settlement) error {
	if a.Outcome < firn.Ack || a.Outcome > firn.NotNow {
		return firn.Errorf(firn.ErrInvalid, "%d is not a valid delivery outcome; use %d to %d", a.Outcome, firn.Ack, firn.NotNow)
	}
	if a.Delay < 0 || a.Delay > delayMax {
		return firn.Errorf(firn.ErrInvalid, "a redelivery delay of %v is out of range; use 0 to %v", a.Delay, delayMax)
	}
	return nil
}

// answer passes the answers to the loop. waits reports whether w has to wait
// for any of them.
func (u *Consumer) answer(answers []firn.Settlement, w *call) (void int, waits bool, err error) {
	for i := range answers {
		if err := checkAnswer(&answers[i]); err != nil {
			return 0, false, err
		}
	}
	c := u.c
	now := c.clock.machineNow()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := u.refusal(); err != nil {
		if errors.Is(err, ErrClosed) {
			return len(answers), false, nil
		}
		return 0, false, err
	}
	u.heard()
	var taken, back []*item
	for i := range answers {
		a := &answers[i]
		it := u.held(a.Token, now)
		if it == nil {
			if a.Token.Epoch == c.o.Epoch {
				delete(c.pace.orphans, a.Token.Number) // its handler has ended
			}
			void++
			continue
		}
		c.undo(it)
		if notStarted := a.Outcome == firn.Skip && it.outdated; notStarted || a.Outcome == firn.GiveBack {
			u.leaving = u.leaving || !notStarted
			back = append(back, it)
			continue
		}
		it.answer = answer{outcome: a.Outcome, at: c.clock.storeTime(now), delay: a.Delay, reason: reason(a.Reason), call: w}
		taken = append(taken, it)
	}
	if len(back) > 0 {
		c.rebalance()
	}
	w.left = len(taken)
	for _, it := range taken {
		c.addAnswer(it)
	}
	c.offerAgain(back) // this also delivers events for which there is space again
	c.poke()
	return void, len(taken) > 0, nil
}

// reason shortens a reason to the stored length.
func reason(s string) string {
	if len(s) <= engine.GroupReasonMax {
		return strings.ToValidUTF8(s, "\uFFFD")
	}
	cut := engine.GroupReasonMax - 3
	for cut > 0 && !utf8.RuneStart(s[cut]) {
		cut--
	}
	return reason(s[:cut])
}

// fail answers a delivery that its consumer will not answer, so that the event
// is delivered again at once. The caller holds mu.
func (c *Coordinator) fail(it *item, why string) {
	c.undo(it)
	it.answer = answer{outcome: firn.RetryLater, at: c.o.Now(), delay: noPause, reason: why}
	c.addAnswer(it)
}

// expire ends the deliveries whose lease has expired.
func (c *Coordinator) expire() {
	now := c.clock.machineNow()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.leaseAt.IsZero() || now.Before(c.leaseAt) {
		return
	}
	for u := range c.consumers { // what a consumer has not fetched is no attempt
		if slices.ContainsFunc(u.got, func(it *item) bool { return !now.Before(it.deadline) }) {
			got := u.got
			u.got = nil
			c.takeBack(got)
		}
	}
	c.leaseAt = time.Time{}
	for _, it := range c.delivered {
		if it.fetching {
			it.deadline = now.Add(c.group.Lease)
		}
		if now.Before(it.deadline) {
			c.leaseAt = sooner(c.leaseAt, it.deadline)
			continue
		}
		if !it.consumer.detached { // each poll is a consumer of its own, which ends anyway
			it.consumer.silentSince = now
		}
		c.fail(it, reasonLeaseBefore+c.group.Lease.String()+reasonLeaseAfter)
	}
	c.reviewSilent(now)
}

// heed stops deliveries when a step was refused because disks are full, until a
// step is stored. Otherwise the events whose answers were refused would come again
// at once, and again.
func (c *Coordinator) heed(err error) {
	full := errors.Is(err, firn.ErrNoSpace)
	if !full && c.probeAt.IsZero() {
		return
	}
	c.probeAt = time.Time{}
	if full {
		c.probeAt = c.o.Now().Add(idlePause)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.full = full
	c.dispatch()
}
