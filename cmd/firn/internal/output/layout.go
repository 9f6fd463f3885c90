package output

// Layout says which columns of a list a terminal shows. Each field holds column names, separated
// by spaces. Only -o wide shows a column that none of them names.
//
// The zero Layout shows all columns, with exact times.
type Layout struct {
	keep     string // always shown, and never cut
	notable  string // like keep, once a row has something other than nothing, 0 or false in it
	optional string // shown if there is room, the most useful first
	last     string // one column of free text, which is wrapped into the rest of the line
	cutLast  bool   // cut the free text instead

	storeClock bool // the times are the store's, whose test clock may be ahead
}

// The layouts of the commands' lists.
var (
	Events       = Layout{keep: "position stream type", optional: "time revision", last: "data", cutLast: true, storeClock: true}
	StreamEvents = Layout{keep: "revision type", optional: "time position", last: "data", cutLast: true, storeClock: true}
	Writes       = Layout{keep: "stream first_revision last_revision", notable: "repeated hidden", optional: "last_position first_position ids"}
	Streams      = Layout{keep: "stream events bytes status", optional: "last_time revision first_time category", storeClock: true}
	Blame        = Layout{keep: "path revision type", optional: "time actor position", last: "value", cutLast: true, storeClock: true}
	Snapshots    = Layout{keep: "stream fold revision bytes", notable: "needed partial", optional: "version"}
	Schedules    = Layout{keep: "key state due", optional: "streams event_count actor", last: "reason", storeClock: true}

	Groups    = Layout{keep: "group lag parked", notable: "paused waiting_events", optional: "consumers follows types type_prefixes stream_prefixes"}
	Parked    = Layout{keep: "stream revision id", optional: "type time attempts behind", last: "reason", storeClock: true}
	Unsettled = Layout{keep: "state stream revision", optional: "failures age type", last: "last_error"}

	Definitions  = Layout{keep: "class name version", notable: "deleted permanent", optional: "category conserved unique time actor numbers position", last: "constraints", storeClock: true}
	Views        = Layout{keep: "name rows lag", notable: "failed building", optional: "size version follows failed retention", last: "trouble"}
	ViewFailures = Layout{keep: "key stream revision", optional: "type position", last: "reason"}
	SlowQueries  = Layout{keep: "time elapsed result", optional: "rows node user client watch", last: "statement"}

	Users        = Layout{keep: "user roles", notable: "streams deny until suspended", optional: "tokens", last: "allow", storeClock: true}
	UserVersions = Layout{keep: "roles version time", notable: "streams deny until suspended removed actor", optional: "tokens user", last: "allow", storeClock: true}
	Roles        = Layout{keep: "role version", notable: "deny", optional: "time actor", last: "allow", storeClock: true}
	Certificates = Layout{keep: "kind name expires serial", optional: "file hosts key", last: "problem"}
	Findings     = Layout{keep: "verdict stream revisions positions events", notable: "actor time", last: "detail", storeClock: true}

	Nodes       = Layout{keep: "id role health lag", notable: "copied copy_bytes moved_from", optional: "address disk_free version http peer applied", last: "problem"}
	Tasks       = Layout{keep: "node name failures", optional: "failed_at scope", last: "last_error"}
	Connections = Layout{keep: "node protocol address user", optional: "since auth serial"}
	Backups     = Layout{keep: "backup position", optional: "taken bytes node release files history"}
	Settings    = Layout{keep: "setting source", last: "value"}
)

// As sets the layout of the list that is printed next.
func (p *Printer) As(layout Layout) *Printer {
	p.layout = layout
	return p
}

// EventsOf returns the layout for the events of a stream, or of many streams if it is "".
func EventsOf(stream string) Layout {
	if stream == "" {
		return Events
	}
	return StreamEvents
}
