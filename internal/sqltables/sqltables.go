// Package sqltables describes the tables and columns of SQL that no definition names. Queries, the
// console and the command all read it.
package sqltables

import "github.com/firndb/firn"

// Table is a table that needs no definition.
type Table struct {
	Name, Purpose string
	Columns       []firn.Column
}

// The columns that a view's table has before and after its own, and those that its history has after them.
var (
	KeyColumns     = []firn.Column{{Name: "_key", Type: firn.TextColumn}}
	RowColumns     = []firn.Column{{Name: "_position", Type: firn.IntegerColumn}, {Name: "_partial", Type: firn.BooleanColumn}}
	HistoryColumns = []firn.Column{{Name: "_partial", Type: firn.BooleanColumn}, {Name: "_from", Type: firn.IntegerColumn}, {Name: "_until", Type: firn.IntegerColumn}}
)

// The tables. Queries depend on the order of their columns.
var (
	Events = Table{Name: "events", Purpose: "The events that you may read", Columns: []firn.Column{
		{Name: "position", Type: firn.IntegerColumn}, {Name: "stream", Type: firn.TextColumn}, {Name: "category", Type: firn.TextColumn},
		{Name: "revision", Type: firn.IntegerColumn}, {Name: "type", Type: firn.TextColumn}, {Name: "time", Type: firn.TimeColumn},
		{Name: "data", Type: firn.JSONColumn}, {Name: "metadata", Type: firn.JSONColumn}, {Name: "tags", Type: firn.JSONColumn},
		{Name: "id", Type: firn.TextColumn}, {Name: "schema", Type: firn.IntegerColumn}, {Name: "occurred", Type: firn.TimeColumn},
		{Name: "correlation_id", Type: firn.TextColumn}, {Name: "causation_id", Type: firn.TextColumn}, {Name: "actor", Type: firn.TextColumn},
		{Name: "content_type", Type: firn.TextColumn}, {Name: "data_bytes", Type: firn.BlobColumn}, {Name: "fault", Type: firn.TextColumn},
		{Name: "erased", Type: firn.BooleanColumn},
	}}
	Schedules = Table{Name: "schedules", Purpose: "Pending schedules", Columns: []firn.Column{
		{Name: "key", Type: firn.TextColumn}, {Name: "due", Type: firn.TimeColumn}, {Name: "streams", Type: firn.JSONColumn},
		{Name: "event_count", Type: firn.IntegerColumn}, {Name: "position", Type: firn.IntegerColumn}, {Name: "id", Type: firn.TextColumn},
		{Name: "actor", Type: firn.TextColumn}, {Name: "recurring", Type: firn.BooleanColumn}, {Name: "every", Type: firn.TextColumn},
		{Name: "cron", Type: firn.TextColumn}, {Name: "time_zone", Type: firn.TextColumn}, {Name: "until", Type: firn.TimeColumn},
		{Name: "fired", Type: firn.IntegerColumn},
	}}
	ScheduledEvents = Table{Name: "scheduled_events", Purpose: "The events that they will append", Columns: []firn.Column{
		{Name: "key", Type: firn.TextColumn}, {Name: "due", Type: firn.TimeColumn}, {Name: "stream", Type: firn.TextColumn},
		{Name: "type", Type: firn.TextColumn}, {Name: "schedule_id", Type: firn.TextColumn},
	}}
	ParkedEvents = Table{Name: "parked_events", Purpose: "The events that groups have parked", Columns: []firn.Column{
		{Name: "group_name", Type: firn.TextColumn}, {Name: "position", Type: firn.IntegerColumn}, {Name: "stream", Type: firn.TextColumn},
		{Name: "revision", Type: firn.IntegerColumn}, {Name: "type", Type: firn.TextColumn}, {Name: "id", Type: firn.TextColumn},
		{Name: "attempts", Type: firn.IntegerColumn}, {Name: "reason", Type: firn.TextColumn}, {Name: "time", Type: firn.TimeColumn},
	}}
)

// Lists are the tables other than [Events]. A view of the same name hides one.
var Lists = []Table{Schedules, ScheduledEvents, ParkedEvents}
