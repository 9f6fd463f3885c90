package count

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// The approximate limits of the events that one step reads.
const (
	batchEvents = 256
	batchBytes  = 1 << 20
)

// countByReading counts visible events whose types only their records can tell.
func (c *counter) countByReading(ctx context.Context, layer *layerReader, positions []firn.Position, t *tallier) error {
	slices.Sort(positions)
	var chunk atomic.Pointer[keys.Chunk]
	for len(positions) > 0 {
		err := c.withReader(ctx, func(l *lookup.Reader) error {
			l.LastChunk = &chunk
			return c.readBatch(ctx, l, layer, positions[:min(len(positions), batchEvents)])
		})
		if err != nil {
			return err
		}
		for i := range c.batch { // outside the step, since an upcaster may be slow
			if err := c.countEvent(ctx, &c.batch[i], t); err != nil {
				return err
			}
		}
		positions = positions[len(c.batch):]
		pebbledb.Yield()
	}
	return nil
}

// readBatch sets batch to the events at the first of some positions.
func (c *counter) readBatch(ctx context.Context, l *lookup.Reader, layer *layerReader, positions []firn.Position) error {
	c.batch = c.batch[:0]
	for bytes := 0; len(c.batch) < len(positions) && bytes < batchBytes; {
		p := positions[len(c.batch)]
		stream, stored, err := layer.record(l, p)
		if err != nil {
			return err
		}
		if stored, err = c.Store.CurrentRecord(ctx, stream, p, stored); err != nil {
			return err
		}
		if stored == nil {
			return c.errMissing(p)
		}
		e, err := c.decoder.Event(stream, stored)
		if err != nil {
			return err
		}
		c.batch, bytes = append(c.batch, e), bytes+len(stored)
	}
	return nil
}

func (c *counter) countEvent(ctx context.Context, e *firn.Event, t *tallier) error {
	if !c.wantsType(e.Type) {
		return nil
	}
	if c.upcasts(e.Stream, e.Type, e.Schema) {
		if err := c.checkErasure(e); err != nil {
			return err
		}
		e.Stream = strings.Clone(e.Stream) // a fault keeps it
		if err := c.Upcaster.Upcast(ctx, e); err != nil {
			return err
		}
	}
	var fault *Fault
	if e.Fault != nil {
		fault = &Fault{e.Stream, e.Revision, e.Fault}
	}
	t.add(Group{Category: c.categoryOf(e.Stream), Type: e.Type, Events: 1, First: e.Position, Fault: fault})
	return nil
}

// checkErasure fails if an event may have had other data in the query's state.
func (c *counter) checkErasure(e *firn.Event) error {
	if !e.Erased || c.Store.State().ErasedAt == c.State.ErasedAt {
		return nil
	}
	return c.Store.WithNewest(func(l *lookup.Reader) error {
		_, life, err := l.Life(e.Stream, l.State.Progress.Head)
		if life != nil && max(life.Erased, life.Tombstoned) > c.State.Progress.Head { // a tombstoned stream notes no erasure
			return errLost()
		}
		return err
	})
}

func (c *counter) errMissing(p firn.Position) error {
	if c.Store.State().ScavengedAt() != c.State.ScavengedAt() {
		return errLost()
	}
	return firn.Errorf(firn.ErrDamaged, "the visible event at position %d is missing; restore this node from another replica or a backup", p)
}

func errLost() error {
	return firn.Errorf(firn.ErrConflict, "events were scavenged or erased while they were counted; count again")
}
