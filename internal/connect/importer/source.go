package importer

import "context"

// Source is another event store, which may be written to while it is read. Its methods return
// a firn.ErrUnavailable if they can be called again, as after a lost connection. They fail if the
// store is no longer the one that was read so far.
type Source interface {
	// Name tells the source from others. It is stored and shown, so it has no password.
	Name() string

	// HasSparseVersions reports whether a gap in a stream's versions says nothing.
	HasSparseVersions() bool

	// StartAfter is called once, before the methods below, with the cursor of the last event that
	// was imported; "": none. It fails if the cursor belongs to another store.
	StartAfter(ctx context.Context, cursor string) error

	// Next returns the next events, in the source's order. It does not wait for new ones, and
	// never passes a place where an event can still appear, as far as the source can tell.
	Next(ctx context.Context) (Page, error)

	// Scan reads a part of the events afresh, in the source's order, without moving Next.
	Scan(ctx context.Context, part Part, do func(*Event) error) error

	// Fetch returns the events with these ascending numbers, as far as they still exist.
	Fetch(ctx context.Context, numbers []int) ([]Event, error)

	// Activity says what was written, or is being written, beyond where Next has come.
	Activity(ctx context.Context) (Activity, error)

	Close() error
}

// Part selects events of a source.
type Part uint8

// The events of a part may lack their data, metadata and tags.
const (
	Passed Part = iota // up to where Next has come
	Ahead              // after that
)

// Page is a part of a source's events.
type Page struct {
	// Events without a cursor have appeared in a gap that was passed before.
	Events []Event

	// Fresh says that events are ahead which an earlier Scan has not seen. Such a page is empty.
	Fresh bool
	// CaughtUp ends a round: all events were returned that the source had when the round
	// began. The next call of Next begins another round.
	CaughtUp bool
	// Blocker names what keeps the source from returning more, if that needs the user's attention.
	Blocker string

	Done, Total int64 // numbers of events: up to where Next has come, and where the round ends
}

// Activity describes a source's writers.
type Activity struct {
	Ahead  int    // events that Next has not returned yet
	Writer string // names somebody who is writing more; "": nobody
}

func (a Activity) isQuiet() bool { return a.Ahead == 0 && a.Writer == "" }
