package proof

import (
	"context"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Records outside the compared positions explain too: the store may have changed during the check, it
// may not have been sealed, or only a part of it is compared. Nothing reports it if such a record is
// forged or left out. So it counts only if it is as it was sealed, and limits only if none is missing.

func isRecordStream(stream string) bool {
	return slices.ContainsFunc(recordPrefixes, func(prefix string) bool { return strings.HasPrefix(stream, prefix) })
}

// readLater reads the log after the compared positions: as of the head like those, and then to its present end.
func (m *comparison) readLater(ctx context.Context) error {
	take := func(e *firn.Event) error {
		if err := m.addOutside(e); err != nil || !m.observed.mayHave(e.Stream) {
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

// readEarlier reads a stream's records from before the compared positions, unless that is done. They
// may be in the archive, so it is called only for what a verdict needs.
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
	if !isRecordStream(e.event.stream) {
		return nil
	}
	return c.scratch.Set(streamKey(expectedTable, e.event.stream, uint64(e.first)), nil)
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
