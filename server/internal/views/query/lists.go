package query

import (
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/sqltables"
	"github.com/firndb/firn/server/internal/views/schema"
)

// ParkedEvent is a row of the table parked_events.
type ParkedEvent struct {
	firn.ParkedEvent
	Group string
}

// listTables has the tables that list something other than events. A view of the same name hides one.
var listTables = map[string]*listTable{
	// Users who cannot see each other's schedules may use the same key, so only the id identifies one.
	sqltables.Schedules.Name:       {columns: sqltables.Schedules.Columns, keys: [][]string{{"id"}}, rows: (*run).scheduleRows},
	sqltables.ScheduledEvents.Name: {columns: sqltables.ScheduledEvents.Columns, rows: (*run).scheduledEventRows},
	sqltables.ParkedEvents.Name:    {columns: sqltables.ParkedEvents.Columns, keys: [][]string{{"group_name", "position"}}, rows: (*run).parkedRows},
}

func (r *run) scheduleRows() iter.Seq2[listRow, error] {
	return rowsOf(r.who.Schedules(r.ctx, r.store, r.at, false), func(s firn.ScheduleInfo) []listRow {
		streams, _ := json.Marshal(s.Streams) // they are strings
		repeats, every := s.Recurrence, ""
		if repeats.Every > 0 {
			every = times.FormatEvery(repeats.Every)
		}
		return []listRow{{
			s.Key, timeText(s.Due), string(streams), fmt.Sprint(s.Events), fmt.Sprint(uint64(s.Position)), s.ID.String(), s.Actor,
			fmt.Sprint(schema.Bool(!repeats.IsZero())), every, repeats.Cron, repeats.TimeZone, timeText(repeats.Until), fmt.Sprint(s.Fired),
		}}
	})
}

// scheduledEventRows has one row without a type for a stream whose events are withheld or erased.
func (r *run) scheduledEventRows() iter.Seq2[listRow, error] {
	return rowsOf(r.who.Schedules(r.ctx, r.store, r.at, true), func(s firn.ScheduleInfo) (rows []listRow) {
		due, id, shown := timeText(s.Due), s.ID.String(), map[string]bool{}
		for _, w := range s.Writes {
			for _, d := range w.Drafts {
				rows, shown[w.Stream] = append(rows, listRow{s.Key, due, w.Stream, d.Type, id}), true
			}
		}
		for _, stream := range s.Streams {
			if !shown[stream] {
				rows = append(rows, listRow{s.Key, due, stream, "", id})
			}
		}
		return rows
	})
}

// parkedRows has the events that are parked now, since parking has no position. It leaves out those
// that the other tables do not have yet.
func (r *run) parkedRows() iter.Seq2[listRow, error] {
	r.clock = true
	return rowsOf(r.who.Parked(r.ctx, r.engine), func(p ParkedEvent) []listRow {
		if p.Position > r.at {
			return nil
		}
		id := ""
		if !p.ID.IsZero() { // or the event was scavenged
			id = p.ID.String()
		}
		return []listRow{{p.Group, fmt.Sprint(uint64(p.Position)), p.Stream, fmt.Sprint(uint64(p.Revision)), p.Type, id, fmt.Sprint(p.Attempts), p.Reason, timeText(p.Time)}}
	})
}

func rowsOf[T any](items iter.Seq2[T, error], rows func(T) []listRow) iter.Seq2[listRow, error] {
	return func(yield func(listRow, error) bool) {
		for item, err := range items {
			if err != nil {
				yield(nil, err)
				return
			}
			for _, row := range rows(item) {
				if !yield(row, nil) {
					return
				}
			}
		}
	}
}

func timeText(t time.Time) string {
	text, _ := timeOrNull(t).(string)
	return text
}
