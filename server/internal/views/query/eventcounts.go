package query

import (
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/query/sqlrewrite"
	"github.com/firndb/firn/server/internal/views/schema"
)

// For a SELECT that only counts, one row of the table events stands for many events. It is like
// the first of them in all that the SELECT can see, and comes where that one would. So conditions,
// groups and errors need no code of their own, and a plain read with weights of 1 is always right.

var eventCounting = &sqlrewrite.Counting{
	Weight: schema.TablePrefix + "weight", Shared: []string{"category", "type"}, Bounded: []string{"position", "time"},
}

// The hidden columns, which a user's text cannot name. The first takes the table's argument.
var (
	hiddenColumns = []string{schema.TablePrefix + "bounds HIDDEN", eventCounting.Weight + " HIDDEN"}

	boundsColumn = len(eventColumns)
	weightColumn = boundsColumn + 1
)

// countedRows yields the merged rows of a selection.
func (r *run) countedRows(s *selection, flags int) iter.Seq2[*eventRow, error] {
	q := engine.CountQuery{Category: s.query.Category, Types: s.query.Types, ByCategory: flags&usesCategory != 0, ByType: flags&usesType != 0}
	return func(yield func(*eventRow, error) bool) {
		ends, err := s.divide(r.store)
		for i := 1; i < len(ends) && err == nil; i++ {
			q.From, q.To = ends[i-1]+1, ends[i]
			var at time.Time
			if s.micros != everything {
				if at, err = r.store.TimeAt(q.From); err != nil {
					break
				}
			}
			var row eventRow
			for count, err := range r.who.Count(r.ctx, r.store, q) {
				row = countedRow(&count, at)
				if !yield(&row, err) || err != nil {
					return
				}
			}
		}
		if err != nil {
			yield(nil, err)
		}
	}
}

func countedRow(c *engine.Count, at time.Time) eventRow {
	e := firn.Event{Position: c.First, Time: at, Stream: c.Category + "-", Type: c.Type}
	if f := c.Fault; f != nil {
		e.Stream, e.Revision, e.Fault = f.Stream, f.Revision, f.Err
	}
	return eventRow{e, c.Events}
}

// divide cuts the selected positions into ranges whose events all meet the same bounds. A selection
// includes its ends and a condition may not, so the events at an end are a range of their own. It
// returns the position before the first range, and the last one of each.
func (s *selection) divide(store engine.Sight) ([]firn.Position, error) {
	before, last := firn.Position(s.positions.from-1), firn.Position(s.positions.to)
	var ends []firn.Position
	if s.boundsPosition {
		ends = append(ends, before+1, last-1)
	}
	if s.micros.from != everything.from {
		earlier, through, err := positionsAround(store, s.micros.from)
		if err != nil {
			return nil, err
		}
		before, ends = max(before, earlier), append(ends, through)
	}
	if s.micros.to != everything.to {
		earlier, through, err := positionsAround(store, s.micros.to)
		if err != nil {
			return nil, err
		}
		last, ends = min(last, through), append(ends, earlier)
	}
	ends = slices.DeleteFunc(append(ends, before, last), func(p firn.Position) bool { return p < before || p > last })
	slices.Sort(ends)
	return slices.Compact(ends), nil
}

// positionsAround returns the last position before a time, and the last one that is not after it.
func positionsAround(store engine.Sight, micros int64) (earlier, through firn.Position, err error) {
	if earlier, err = store.PositionAt(time.UnixMicro(micros - 1)); err != nil {
		return 0, 0, err
	}
	through, err = store.PositionAt(time.UnixMicro(micros))
	return earlier, through, err
}
