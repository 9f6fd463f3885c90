package importer

import (
	"time"

	"github.com/firndb/firn"
)

// Event is one record of a file or of another store.
type Event struct {
	Stream string // "": the record is too damaged to tell
	Draft  firn.Draft

	// Time is when the source recorded the event; zero: not known.
	Time time.Time
	// LooseTime says that the source's times can go back although its events are in order, as
	// they do where transactions overlap.
	LooseTime  bool
	UnsureTime bool // a change of the clocks makes it ambiguous
	Version    Version

	Err  error  // why the record cannot be imported
	Skip string // the record is no application's event, but one of these: "tombstones of Marten"
	Note string // a warning about the input; only the first one is shown
	// Warnings say what was guessed, changed or left out. Each text is shown once, with a count.
	Warnings []string

	Identity Identity

	// StandsFor says that the event is empty, and only keeps the revision of one that is left out:
	// "events that Marten has marked".
	StandsFor string

	Place  string // for messages: "events.csv:17"
	Number int    // rises from record to record
	Text   []byte // in a [File]: the record as written; valid until the next one is read
	Cursor string // in a [Source]: where to continue after this event
}

// Version is the number that an event has in its stream at the source.
type Version struct {
	Column string // for messages; "": the source has no versions
	Number int64
	First  int64 // of a stream's first event: 0 or 1
	Sparse bool  // numbers may be skipped

	Guessed bool // the column may count something else
	// Compacted says that the event has replaced all before it. Its time is that of the replacing.
	Compacted bool
}

// Identity says how an event can be recognised among those that are stored.
type Identity struct {
	Derived      bool   // its id comes from its content, or did before release 0.4
	HashedID     bool   // its id is a hash of a text, which is also in its metadata
	InTable      bool   // it is a row that a spreadsheet may have rewritten
	Redelivered  bool   // its source can deliver it again, with other metadata
	FormerStream string // its stream without --category, or before release 0.4; "": the same
	Unique       bool   // its source gives its id to no event of another stream
	Stored       bool   // an earlier import has stored it
}
