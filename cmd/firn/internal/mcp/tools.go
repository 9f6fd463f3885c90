package mcp

import "fmt"

// A tool is a command of firn that only reads.
type tool struct {
	name, about string

	words  []string                   // that begin the command line
	choose func(a arguments) []string // in the place of words, where an argument chooses the command
	params []param

	prose         bool // the output is text, whose lines are no rows
	stopsWhenFull bool // the command is ended early; only for one that prints no warning after its rows

	resume *resume // nil: to continue, the command runs again from its start

	narrow string // how to ask for less
}

// resume says how a command begins at one of its rows.
type resume struct {
	flag      string
	key       func(row) string // the flag's value
	inclusive bool             // the command prints that row again
}

// row has the fields of a row that say where to resume.
type row struct {
	Stream   string
	Position uint64
}

const (
	moments = "a time such as 2026-03-01T14:32:07Z or 2026-03-01 (its start in UTC), an age such as 2h or 3d, or a position such as @120"
	points  = "a revision such as 5, " + moments
)

var (
	streamParam = param{name: "stream", place: asWord, required: true, about: "Name of the stream, such as order-42."}
	foldParam   = param{name: "fold", about: "Fold that computes the state. Default: the one for the stream's category."}
	pastParam   = param{name: "at", about: "As of this point in time: " + points + ". Default: now."}
	momentParam = param{name: "at", about: "As of this point in time: " + moments + ". Default: now."}
	tagParam    = param{name: "tag", kind: texts, about: "Only where an event has all of these tags."}
	limitParam  = param{name: "limit", kind: count, place: asOption, about: fmt.Sprintf("Rows in this answer. Default and maximum: %d.", RowsMax)}
	cursorParam = param{name: "cursor", place: asOption, about: "Continues an answer that was cut. Keep the other arguments."}
)

var tools = []*tool{
	{
		name: "docs", words: []string{"docs"}, prose: true, narrow: "read one section, as PAGE#SECTION",
		about: "Read or search the manual of this version of Firn. Without arguments it lists the pages. It needs no cluster. " +
			"Where a message says firn docs PAGE, pass that page.",
		params: []param{
			{name: "page", place: asWord, about: "Page or section, such as guides/views or guides/views#line-items."},
			{name: "search", about: "A few keywords to search for, instead of page."},
			{name: "lang", about: "Show the examples of only this language, such as python."},
		},
	},
	{
		name: "describe",
		about: "List the views (SQL tables, with their columns), folds, schemas, upcasters or consumer groups (with their lag and " +
			"number of parked events). With a name, show that definition's source, or that group's events in flight and retries.",
		choose: func(a arguments) []string {
			switch {
			case a.has("name"):
				return []string{a.one("kind"), "show"}
			case a.one("kind") == "group":
				return []string{"group", "list", "--progress"}
			}
			return []string{a.one("kind"), "list"}
		},
		params: []param{
			{name: "kind", place: asOption, required: true, values: []string{"view", "fold", "schema", "upcaster", "group"}, about: "What to describe."},
			{name: "name", place: asWord, about: "Name from the list."},
		},
	},
	{
		name: "streams", words: []string{"streams"}, stopsWhenFull: true,
		about:  "List streams by name, with their number of events. A stream's category is its name up to the first dash.",
		resume: &resume{flag: "--after=", key: func(r row) string { return r.Stream }},
		params: []param{
			{name: "category", about: "Only this category."},
			{name: "prefix", about: "Only names that begin like this."},
			tagParam, momentParam, limitParam,
		},
	},
	{
		name: "read", words: []string{"read", "--no-mark"}, stopsWhenFull: true, narrow: "select fields with the tool sql",
		about: "Read events, oldest first. Select them with stream, category, id or all. With only tag or types, all streams are read.",
		// After a restore, a position can belong to another event. So the last one shown is compared.
		resume: &resume{flag: "--from=", key: func(r row) string { return fmt.Sprint("@", r.Position) }, inclusive: true},
		params: []param{
			{name: "stream", place: asWord, about: streamParam.about},
			{name: "category", about: "All streams of this category, such as order."},
			{name: "id", about: "The event with this UUID."},
			{name: "all", kind: boolean, about: "All streams."},
			{name: "stream_prefix", about: "With category or all: only streams whose name begins like this."},
			{name: "types", kind: commaList, about: "Only these event types."},
			tagParam,
			{name: "from", about: "Begin at this point in time, given like at."},
			{name: "at", about: "Only events up to and including this point in time: " + moments + ". With stream, 5 is a revision."},
			{name: "backwards", kind: boolean, about: "Newest first."},
			{name: "raw", kind: boolean, about: "As stored, without upcasting."},
			limitParam,
		},
	},
	{
		name: "state", words: []string{"state"}, narrow: "use the tool blame with a path",
		about: "Show a stream's state, which a fold computes from its events, now or at any point in time.",
		params: []param{
			streamParam, pastParam, foldParam,
			{name: "occurred", kind: boolean, about: "Compare at with when events occurred, not when they were recorded."},
		},
	},
	{
		name: "diff", words: []string{"diff"},
		about: "Show how a stream's state changed between two points in time, as a JSON Patch.",
		params: []param{
			streamParam,
			{name: "from", place: asWord, required: true, about: "Point A: start, " + points + "."},
			{name: "to", place: asWord, required: true, about: "Point B: end, or a point like from."},
			foldParam,
		},
	},
	{
		name: "blame", words: []string{"blame"}, narrow: "give a path",
		about: "For each field of a stream's state, show the event that last changed it, with its time and actor.",
		params: []param{
			streamParam,
			{name: "path", place: asWord, about: "Only this part of the state: a JSON Pointer, such as /customer."},
			pastParam, foldParam,
		},
	},
	{
		name: "sql", words: []string{"sql"}, narrow: "aggregate, or select fewer rows and columns",
		about: "Run one SELECT, in SQLite's dialect with exact decimals. Each view is a table, whose column _key names the row, and " +
			"NAME_history has its earlier rows. The table events has position, stream, category, revision, type, time, data and more: " +
			"group it by category and type to see what the store has. " +
			"The tables schedules, scheduled_events and parked_events have what is pending or parked. See the page reference/sql.",
		params: []param{
			{name: "query", place: asWord, required: true, about: "The statement, with its values as literals."}, momentParam,
			{name: "allow_incomplete", kind: boolean, about: "Answer although an event is missing from a view. Tell the user that the result may be wrong."},
		},
	},
	{
		name: "outstanding", words: []string{"outstanding"},
		about: "Explain why a stream, such as an order, is stuck: its pending and failed schedules, and for each consumer group the events " +
			"that are pending, in flight, retrying, parked or waiting, with the last error. To find stuck streams, describe the groups, and " +
			"then use the tool failures. The user retries parked events with firn group replay GROUP --stream STREAM; see the page guides/stuck-processes.",
		params: []param{streamParam, {name: "all", kind: boolean, about: "Also show the events that were handled."}},
	},
	{
		name: "failures", stopsWhenFull: true,
		about: "List the events that a consumer group has parked, or that made rows of a view fail, with their streams and the reasons.",
		choose: func(a arguments) []string {
			if a.one("kind") == "group" {
				return []string{"group", "parked"}
			}
			return []string{"view", "failures"}
		},
		params: []param{
			{name: "kind", place: asOption, required: true, values: []string{"group", "view"}, about: "Whether name is a group or a view."},
			{name: "name", place: asWord, required: true, about: "Name from the tool describe."},
		},
	},
	{
		name: "trace", words: []string{"trace"}, stopsWhenFull: true,
		about: "Show an event's causes and effects across streams, from the root cause on, with their state in consumer groups.",
		params: []param{
			{name: "id", place: asWord, required: true, about: "An event's id, or a correlation id."},
			{name: "limit", kind: count, about: "Events in the whole trace. Default: 1000."},
		},
	},
	{
		name: "check", words: []string{"apply", "-", "--dry-run", "--examples=3"}, narrow: "check fewer definitions at once",
		about: "Try new or changed definitions on the stored events, and save nothing. The plan has example rows, failures, likely " +
			"mistakes and the effects on what exists. See the pages guides/views, guides/folds and reference/apply.",
		params: []param{
			{name: "definition", place: asInput, required: true, about: "YAML of a view, fold, upcaster, schema or group, as in a file " +
				"for firn apply. Put a line --- between several."},
			{name: "sample", kind: boolean, about: "Read only some streams of a large category. That is faster, but can miss a failure."},
		},
	},
	{
		name: "status", words: []string{"status"},
		about: "Show the cluster's nodes, its leader, its warnings and its background tasks.",
	},
	{
		name: "whoami", words: []string{"whoami"},
		about: "Show the user and its permissions. The other tools leave out what this user may not read.",
	},
}
