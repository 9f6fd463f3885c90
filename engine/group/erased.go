package group

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/archivewait"
)

// An erased event is delivered with its replacement, which is looked up as it is handed out.
// A delivery from before the erasure is outdated: its consumer is told not to start it, and no
// reason is stored for its failure, because that may quote the values.

// loadCurrent gives a delivery the record that its event has now.
func (rd *reader) loadCurrent(ctx context.Context, d *Delivery) (err error) {
	if d.Bytes == nil {
		d.Stored, err = rd.engine.RecordAt(ctx, d.Position)
		return err
	}
	return rd.engine.UpdateErased(&d.Stored)
}

// stillSelects reports whether the group wants an event that it has read earlier. The event may
// have lost tags by an erasure, or the group its setting Erasures.
func (rd *reader) stillSelects(g *firn.Group, r *record.Stored) (bool, error) {
	if _, ok := erasedStream(g, r.Stream); ok {
		return g.Erasures, nil
	}
	if g.Match == nil || rd.engine.ErasedAt() == 0 {
		return true, nil
	}
	d, err := draftOf(r)
	if err != nil || !d.Erased {
		return true, err
	}
	return rd.engine.TagRules().CompileInForce(g.Match).Matches(r.Stream, &d), nil
}

// skip answers a delivery in the place of its consumer, unless it has ended.
func (c *Coordinator) skip(it *item, number uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.delivered[number] == it {
		c.pace.refund(it)
		c.undo(it)
		it.answer = answer{outcome: firn.Skip, at: c.o.Now()}
		c.addAnswer(it)
		c.poke()
	}
}

// isOutdated reports whether an item's event may have been erased since it was last handed out.
// After an error of the engine it counts as erased. The caller does not hold mu.
func (c *Coordinator) isOutdated(ctx context.Context, it *item) bool {
	c.mu.Lock()
	handedAt := it.erasedAt
	c.mu.Unlock()
	if c.o.Engine.ErasedAt() == handedAt {
		return false
	}
	if at, err := c.o.Engine.ErasedIn(it.stream); err == nil && at <= handedAt {
		return false
	}
	r, err := c.o.Engine.RecordAt(ctx, it.position)
	if err != nil {
		return true
	}
	d, err := draftOf(&r)
	return err != nil || d.Erased
}

// mustDropReason is isOutdated for the loop. It rather loses a reason than lets a slow bucket delay
// all answers: after one slow read, it waits for none until the retry is due.
func (c *Coordinator) mustDropReason(it *item) bool {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	patience := archivewait.Patience
	if c.reasonRetry.Paused(c.o.Now()) {
		patience = 0
	}
	reading, stop := archivewait.WhenSlow(ctx, patience, func(context.Context) { cancel() })
	defer stop()
	outdated := c.isOutdated(reading, it)
	if ctx.Err() != nil && patience > 0 {
		c.reasonRetry.Fail(c.o.Now(), archivewait.Patience)
	}
	return outdated
}

func draftOf(r *record.Stored) (record.Draft, error) {
	_, client, err := record.ParseNode(r.Stream, r.Bytes)
	if err != nil {
		return record.Draft{}, err
	}
	return record.ParseDraft(client)
}
