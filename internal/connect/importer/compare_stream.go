package importer

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/firndb/firn"
)

// sourceRow is what the second pass knows about an event of the source.
type sourceRow struct {
	Rank, Version, Revision, Number int64 // Rank orders the stream; see entry for Revision
	Compacted, StandIn              bool
}

func rowKey(stream string, id firn.ID) []byte { return append(append(streamKey(stream), 0), id[:]...) }

func decodeRow(value []byte) (r sourceRow, err error) {
	_, err = binary.Decode(value, binary.BigEndian, &r)
	return r, err
}

func (c *comparison) compareDiffering(ctx context.Context) error {
	maps.DeleteFunc(c.streams, func(_ string, s *streamDigests) bool { return s.source == s.firn && !s.isUnsorted })
	if len(c.streams) == 0 {
		return nil
	}
	err := c.source.Scan(ctx, Passed, func(e *Event) error {
		if c.streams[e.Stream] == nil || e.Skip != "" {
			return nil
		}
		r := sourceRow{int64(e.Number), e.Version.Number, c.revisionOf(e), int64(e.Number), e.Version.Compacted, e.StandsFor != ""}
		if c.isOrdered(e) {
			r.Rank = e.Version.Number
		}
		value, err := binary.Append(nil, binary.BigEndian, &r)
		if err != nil {
			return err
		}
		return c.rows.Set(rowKey(e.Stream, e.Draft.ID), value)
	})
	for _, stream := range slices.Sorted(maps.Keys(c.streams)) {
		if err == nil {
			err = c.compareStream(ctx, stream)
		}
	}
	return err
}

// streamComparison is the state of the second pass in one stream.
type streamComparison struct {
	name        string
	first, last int64 // the ranks of the source's events that Firn has
	fault       string
	remarks     map[string]bool
}

func (s *streamComparison) fail(format string, args ...any) {
	if s.fault == "" {
		s.fault = fmt.Sprintf(format, args...)
	}
}

func (c *comparison) compareStream(ctx context.Context, stream string) error {
	s := &streamComparison{name: stream, first: math.MaxInt64, last: -1, remarks: map[string]bool{}}
	if firn.CheckStreamName(stream) == nil {
		if err := c.readStore(ctx, firn.Query{Stream: stream}, func(e *firn.Event) error { return c.matchStored(s, e) }); err != nil {
			return err
		}
	}
	if err := c.explainUnmatched(s); err != nil {
		return err
	}
	if s.fault != "" {
		c.wrong.add(fmt.Sprintf("%q (%s)", stream, s.fault))
		return nil
	}
	for what := range s.remarks {
		c.remark(what, stream)
	}
	return nil
}

// matchStored takes the next event of a stream in Firn, and removes its row.
func (c *comparison) matchStored(s *streamComparison, e *firn.Event) error {
	key := rowKey(s.name, e.ID)
	value, err := c.rows.Get(key)
	if err != nil {
		return err
	}
	if value == nil {
		if isImported(e) {
			s.remarks[remarkDeleted] = true
		} else {
			s.remarks[remarkWritten] = true
		}
		return nil
	}
	r, err := decodeRow(value)
	switch {
	case err != nil:
		return err
	case r.Rank < s.last:
		s.fail("revision %d comes earlier in the source", e.Revision)
	case s.remarks[remarkWritten], r.Revision >= 0 && int64(e.Revision) > r.Revision:
		s.fail("Firn has events before revision %d that the source does not have", e.Revision)
	}
	s.first, s.last = min(s.first, r.Rank), max(s.last, r.Rank)
	return c.rows.Delete(key)
}

// explainUnmatched judges the source's events that are not visible in their stream in Firn.
func (c *comparison) explainUnmatched(s *streamComparison) error {
	var info *streamInfo
	removed := int64(0)
	prefix := streamKey(s.name)
	return c.rows.Each(prefix, prefix, func(key, value []byte) (bool, error) {
		r, err := decodeRow(value)
		if info == nil && err == nil {
			info = new(streamInfo)
			*info, err = c.streamInfo(s.name)
		}
		if err != nil {
			return false, err
		}
		isTaken := r.Revision >= 0 && r.Revision < info.next
		if r.Rank < s.first && removed < info.hidden && r.Revision < info.hidden {
			removed++
			s.remarks[remarkRemoved] = true
			return true, nil
		}
		other, err := c.streamWith(firn.ID(key[len(prefix)+1:]))
		switch {
		case err != nil:
			return false, err
		case other != "" && r.Revision >= 0 && s.last >= 0:
			s.fail("some of its events are in Firn as %q", other)
		case other != "":
			if s.remarks[remarkElsewhere] = true; r.Revision >= 0 {
				c.renamed[s.name] = other
			}
		case isTaken && r.Compacted:
			s.remarks[remarkDeleted] = true
		case isTaken && r.StandIn:
			s.fail("version %d was marked as skipped after it was imported", r.Version)
		case isTaken, r.Rank < s.last, r.Revision < 0 && removed > 0 && r.Rank < s.first, s.remarks[remarkWritten]:
			s.fail("the source's event number %d is missing, and others have taken its place", r.Number)
		default:
			err = c.addMissing(s.name, &r)
		}
		return s.fault == "", err
	})
}

// streamWith returns a stream of Firn that has an id; "": none has.
func (c *comparison) streamWith(id firn.ID) (stream string, err error) {
	if id.IsZero() { // the row is wrong
		return "", nil
	}
	err = c.readStore(c.ctx, firn.Query{ID: id}, func(e *firn.Event) error {
		stream = e.Stream
		return nil
	})
	return stream, err
}

func (c *comparison) addMissing(stream string, r *sourceRow) error {
	number := int(r.Number)
	if isHeld, err := c.queues.holds(&Event{Stream: stream, Version: Version{Number: r.Version}, Number: number}); isHeld || err != nil {
		return err
	}
	c.absent++
	if err := c.queues.announce(stream, r.Version, number); err != nil {
		return err
	}
	return c.missing.Set(binary.BigEndian.AppendUint64(nil, uint64(number)), nil)
}
