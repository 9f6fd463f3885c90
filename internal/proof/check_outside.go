package proof

import (
	"context"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Records outside the compared positions explain too: the store may have changed during the check, it
// may not have been sealed, or only a part of it is compared. Nothing reports it if such a record is
// forged or left out. So it counts only if it is as it was sealed. A limit counts only if the store shows
// all sealed records of the stream and its category.

func isRecordStream(stream string) bool {
	return slices.ContainsFunc(recordPrefixes, func(prefix string) bool { return strings.HasPrefix(stream, prefix) })
}

// readLater reads the log after the compared positions: as of the head like those, and then to its present end.
func (m *comparison) readLater(ctx context.Context) error {
	take := func(e *firn.Event) error {
		if err := m.addOutside(e); err != nil || e.Position <= m.through || !m.observed.mayHave(e.Stream) {
			return err
		}
		return m.observe(&observation{kind: later, stored: fingerprint{place: placeOf(e)}})
	}
	if err := m.each(ctx, span(m.summary.Last+1, m.head), take); err != nil {
		return err
	}
	q := span(max(m.summary.Last, m.head)+1, 0)
	q.Bound = firn.EndPoint()
	return m.each(ctx, q, take)
}

// readEarlier reads a stream's records from before the compared positions; those that concern many
// streams only once. They may be in the archive, so it is called only for what a verdict needs.
func (c *checker) readEarlier(ctx context.Context, stream string) error {
	if c.summary.First == 1 || c.wasRead[stream] || firn.CheckStreamName(stream) != nil {
		return nil
	}
	if stream == firn.CategoriesStream || stream == firn.ErasuresStream {
		c.wasRead[stream] = true
	}
	return c.eachInStream(ctx, firn.Query{Stream: stream, Bound: firn.PositionPoint(c.summary.First - 1)}, c.addOutside)
}

// expectOutside takes an entry outside the compared positions.
func (c *checker) expectOutside(e *entry) error {
	switch stream := e.event.stream; {
	case isRecordStream(stream):
		return c.scratch.Set(streamKey(expectedTable, stream, uint64(e.first)), nil)
	case c.observed.mayHave(stream):
		return c.observe(&observation{kind: intact, sealed: sealedEvent{entry: *e}})
	}
	return nil
}

// addOutside takes an event outside the compared positions.
func (c *checker) addOutside(e *firn.Event) error {
	if e.Position > c.through || !isRecordStream(e.Stream) {
		return c.addRecord(e, unsealedRecord)
	}
	sealed, ok, err := c.eventAt(e.Position)
	if f := c.of(e); !ok || err != nil || sealed.compare(&f) != 0 {
		return err
	}
	if err := c.scratch.Delete(streamKey(expectedTable, e.Stream, uint64(e.Position))); err != nil {
		return err
	}
	return c.addRecord(e, sealedRecord)
}

// readLimits reads the earlier limits of a stream and its category. It reports whether the store has
// shown all of their sealed records: one that it leaves out may have lifted a limit.
func (c *checker) readLimits(ctx context.Context, stream string) (complete bool, _ error) {
	complete = true
	for _, records := range []string{firn.CategoriesStream, firn.LifeStream(stream)} {
		if err := c.readEarlier(ctx, records); err != nil {
			return false, err
		}
		prefix := streamKey(expectedTable, records)
		err := c.scratch.Each(prefix, prefix, func(_, _ []byte) (bool, error) {
			complete = false
			return false, nil
		})
		if err != nil {
			return false, err
		}
	}
	return complete, nil
}

// recordsOf returns the records of a stream, and whether those of its limits are complete.
func (c *checker) recordsOf(ctx context.Context, stream string) (records []record, knowsLimits bool, err error) {
	records, err = c.records.of(stream)
	if err != nil || c.summary.First == 1 && c.summary.Last == c.through {
		return records, true, err
	}
	var lastHidden *place
	err = c.eachObservation(stream, func(o *observation) error {
		if o.kind == absent || o.hidden || o.differs != 0 {
			lastHidden = new(*o.place())
		}
		return nil
	})
	isDeleted := func(r record) bool { return lastHidden.revision < r.Before && lastHidden.position < r.Position }
	if err != nil || lastHidden == nil || slices.ContainsFunc(records, isDeleted) {
		return records, false, err
	}
	if knowsLimits, err = c.readLimits(ctx, stream); err != nil {
		return nil, false, err
	}
	records, err = c.records.of(stream)
	return records, knowsLimits, err
}
