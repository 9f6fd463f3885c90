package importer

import "context"

// Source is another event store, which may be written to while it is read. Its methods return
// a firn.ErrUnavailable if they can be called again, as after a lost connection.
type Source interface {
	// Name tells the source from others. It is stored and shown, so it has no password.
	Name() string

	// UseLegacyRules is called before StartAfter if the import began under them; see currentRules.
	UseLegacyRules()

	// StartAfter is called once, before Next, with the cursor of the last event that was
	// imported; "": none. It fails if the cursor belongs to another store.
	StartAfter(ctx context.Context, cursor string) error

	// Next returns the next events, in the source's order. It does not wait for new ones, and
	// never passes a place where an event can still appear.
	Next(ctx context.Context) (Page, error)

	// Count counts the source's events afresh.
	Count(ctx context.Context) (Count, error)

	Close() error
}

// Page is a part of a source's events.
type Page struct {
	Events []Event

	// CaughtUp ends a round: all events were returned that the source had when the round
	// began. The next call of Next begins another round.
	CaughtUp bool
	// Blocker names what keeps the source from returning more, if that needs the user's attention.
	Blocker string

	Done, Total int64 // for a progress bar, in any unit
}

// Count is the number of a source's events.
type Count struct {
	Passed int    // up to where Next has come
	Ahead  int    // after that
	Writer string // names somebody who is writing more; "": nobody
}

func (c Count) isQuiet() bool { return c.Ahead == 0 && c.Writer == "" }
