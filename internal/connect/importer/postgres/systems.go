package postgres

import "time"

// system describes the tables of an event store. In its SQL, e is the table of events.
type system struct {
	name       string
	events     string // the table's name
	streams    string // the name of a second table that appends write to
	sequence   string // its name, if the table does not own it
	number, id string // columns
	columns    string // to select
	join       string
	order      string // an event's place in its stream, if its version does not say it
	isEvent    string // false for rows that only fill gaps
	hasLinks   string // a query; "": an event is never in several streams
	compacts   bool   // it can replace a stream's first events by one
	tagTables  string // the prefix of the tables with tags; "": there are none

	// reserves is how long a writer is given between taking numbers outside a transaction and
	// beginning the one that inserts them. Nothing shows such a writer. If it takes longer, its
	// rows are found in the gaps that were passed.
	reserves time.Duration
}

var systems = []*system{
	{
		name: "Marten", events: "mt_events", streams: "mt_streams", sequence: "mt_events_sequence", number: "seq_id", id: "id",
		columns:   "{own}, s.type AS aggregate_type",
		join:      "LEFT JOIN LATERAL (SELECT type FROM {streams} s WHERE s.id = e.stream_id {sameTenant} {sameArchive} LIMIT 1) s ON true",
		isEvent:   "e.type <> 'tombstone'",
		compacts:  true,
		tagTables: "mt_event_tag_",
		reserves:  3 * time.Second,
	},
	{name: "Message DB", events: "messages", number: "global_position", id: "id", columns: "{own}", isEvent: "true"},
	{
		name: "Rails Event Store", events: "event_store_events", streams: "event_store_events_in_streams", number: "id", id: "event_id",
		// An event that was published without a stream is only in the global one, called "all".
		columns: "{own}, coalesce(s.stream, 'all') AS stream, s.position",
		join: `LEFT JOIN LATERAL (SELECT id, stream, position FROM {streams} s
			WHERE s.event_id = e.event_id AND s.stream <> 'all' AND s.stream NOT LIKE '$%' ORDER BY s.id + 0 LIMIT 1) s ON true`, // + 0: use the index on event_id
		order:    "s.id", // Rails reads a stream in the order of its links
		isEvent:  "true",
		hasLinks: "SELECT EXISTS (SELECT FROM {streams} WHERE stream <> 'all' GROUP BY event_id HAVING count(*) > 1)",
	},
}
