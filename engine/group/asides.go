package group

import (
	"bytes"
	"context"
	"errors"
	"math"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// How many asides, and events of their streams, are in memory.
const (
	activeMax   = 512 // asides that are being delivered, or whose streams catch up
	catchUpRead = 16  // number of events that are read at once from a stream that catches up
	duePage     = 256
	fullPause   = 100 * time.Millisecond
)

// readAsides loads the asides that are due, and lets their streams catch up. It
// must not be called while a step is in flight.
func (c *Coordinator) readAsides(ctx context.Context) error {
	now := c.o.Now()
	if !c.dueAt.IsZero() && (!now.Before(c.dueAt) || isMisdated(c.dueAt, now)) {
		if err := c.readDue(ctx, now); err != nil {
			return err
		}
	}
	c.releaseUrgent(now)
	if err := c.resumeChanged(ctx); err != nil {
		return err
	}
	for l := range c.active {
		for len(l.items) == 0 && l.more {
			if err := c.catchUp(ctx, l); err != nil {
				return err
			}
		}
	}
	return nil
}

// isMisdated reports whether something is due later than any delay allows. The clock
// was wrong when that was set, and nobody wants to wait for it.
func isMisdated(due, now time.Time) bool { return due.Sub(now) > delayMax+time.Minute }

// readDue loads the asides that are due. Those with a wrong time are due as soon as
// no other one comes before them.
func (c *Coordinator) readDue(ctx context.Context, now time.Time) error {
	at := now
	if next, ok, err := c.o.Engine.NextDue(c.name, now); err != nil {
		return err
	} else if ok && isMisdated(next, now) {
		at = record.Time(math.MaxInt64 - 1)
	}
	c.stale, c.moreDue = c.stale[:0], false
	for from := []byte(nil); ; {
		page, err := c.o.Engine.AsidesDue(c.name, at, from, duePage)
		if err != nil {
			return err
		}
		c.stale = append(c.stale, page.Stale...)
		for i := range page.Asides {
			if len(c.active)+len(c.alone) >= activeMax {
				c.dueAt, c.moreDue = now.Add(fullPause), true
				return nil
			}
			if err := c.resume(ctx, &page.Asides[i]); err != nil {
				return err
			}
		}
		if from = page.Next; from == nil {
			break
		}
		if len(c.stale) > stepAsidesMax {
			c.dueAt = now
			return nil
		}
	}
	next, ok, err := c.o.Engine.NextDue(c.name, at)
	c.dueAt = next
	if !ok {
		c.dueAt = time.Time{}
	}
	return err
}

// resume loads an aside that is due.
func (c *Coordinator) resume(ctx context.Context, a *command.Aside) error {
	if a.Holds {
		if l := c.lanes[string(a.Stream)]; l != nil {
			return nil // it is already loaded
		}
		if queued, err := c.queues.hasQueue(&c.reader, string(a.Stream)); queued || err != nil {
			return err
		}
		l := &lane{stream: string(a.Stream), aside: a, next: a.Revision, more: true}
		if planted.Is(planted.RetrySkipped) { // the stream continues after the event that should be retried
			l.next++
		}
		c.lanes[l.stream] = l
		c.active[l] = struct{}{}
		return nil
	}
	if c.alone[keyOf(a)] != nil {
		return nil
	}
	if a.Queued {
		return c.resumeQueued(ctx, a)
	}
	it, err := c.loadAlone(ctx, a)
	if err == nil {
		c.offer(it)
	}
	return err
}

// loadAlone loads the event of an aside that holds no stream.
func (c *Coordinator) loadAlone(ctx context.Context, a *command.Aside) (*item, error) {
	r, err := c.o.Engine.RecordAt(ctx, a.Position)
	if errors.Is(err, firn.ErrNotFound) { // the event was scavenged
		it := &item{stream: string(a.Stream), position: a.Position, aside: a, hidden: true, weight: c.weight(a.Position)}
		c.alone[keyOf(a)] = it
		return it, nil
	}
	if err != nil {
		return nil, err
	}
	it, err := c.newItem(r)
	if err != nil {
		return nil, err
	}
	it.aside, it.replay = a, it.replay || a.Replay
	it.takeAttempts(a)
	c.alone[keyOf(a)] = it
	return it, nil
}

// catchUp reads the next events of a stream that was set aside, up to the
// position that the flow has reached. If the flow later skips events of this
// stream, it sets the lane's more.
func (c *Coordinator) catchUp(ctx context.Context, l *lane) error {
	settings := c.settings()
	follower, err := c.o.Engine.FollowWithHidden(streamQuery(&settings, l.stream, l.next), max(c.through, 1))
	if err != nil {
		return err
	}
	defer follower.Rest()
	// One item stands for all hidden events, because each item takes a step.
	skipped := &item{stream: l.stream, hidden: true}
	var visible []engine.Followed
	ahead := aheadEvents{engine: c.o.Engine, group: c.name, stream: l.stream}
	for len(visible) == 0 && follower.At() < c.through {
		b, err := follower.Next(ctx, c.o.Now())
		if err != nil {
			return err
		}
		hidden, err := c.reader.hiddenFollowed(b.Events)
		if err != nil {
			return err
		}
		for i, e := range b.Events {
			switch {
			case e.Change:
			case hidden[i]:
				skipped.position, skipped.revision = e.Position, e.Revision
				if is, err := ahead.has(e.Position); err != nil {
					return err
				} else if !is {
					skipped.weight += c.weight(e.Position)
				}
			default:
				visible = append(visible, e)
			}
		}
	}
	if skipped.position > 0 {
		l.next = skipped.revision + 1
		c.line(skipped, l)
	}
	next, err := c.reader.standings(placesOfFollowed(visible[:min(len(visible), catchUpRead)]))
	if err != nil {
		return err
	}
	for i := range next {
		if e := &visible[i]; next[i].isApart() {
			l.next = e.Revision + 1
			c.line(&item{stream: l.stream, revision: e.Revision, position: e.Position, ahead: true, hidden: true}, l)
		} else if err := c.takeLate(l, e.Stored); err != nil {
			return err
		}
	}
	l.more = len(visible) > catchUpRead || follower.At() < c.through
	return nil
}

// takeLate adds an event to a stream that catches up.
func (c *Coordinator) takeLate(l *lane, r record.Stored) error {
	r.Bytes = bytes.Clone(r.Bytes)
	it, err := c.newItem(r)
	if err != nil {
		return err
	}
	it.replay = it.replay || l.aside.Replay || c.openStreams.wasSettled(l.stream, it.position)
	if it.revision == l.aside.Revision && !planted.Is(planted.AttemptsForgotten) { // the attempts are counted from 0 again
		it.takeAttempts(l.aside)
	}
	l.next = it.revision + 1
	c.line(it, l)
	return nil
}

// findFirstDue finds the position of the first aside in state due. There is none before from.
func (c *Coordinator) findFirstDue(from firn.Position) error {
	if err := c.queues.findQueues(&c.reader); err != nil {
		return err
	}
	c.firstDue = 0
	if c.progress.Counts.Due == 0 {
		return nil
	}
	page, err := c.o.Engine.Asides(c.name, command.AsideDue, engine.AsidesFrom(c.name, command.AsideDue, from), 1)
	if len(page.Asides) > 0 {
		c.firstDue = page.Asides[0].Position
	}
	return err
}
