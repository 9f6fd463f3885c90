package firn

import (
	"fmt"
	"strings"
)

// Condition makes an append fail if an event after a position matches a query. It sees
// the events that a read of all streams would see at that moment: none that are
// deleted, truncated or expired, and none of system streams.
//
// With History, After is taken for the position of a read. If rules that derive the query's
// tags came into force after it, the read has missed events, and these count as well.
type Condition struct {
	FailIfEventsMatch Match
	After             Position // events up to and including this one are ignored; 0: none is
	History           ID       // the history of the store that After comes from; zero: not checked

	// At most one of these narrows the condition. It then sees only these streams, and needs
	// the right to read only these. If all are empty, it sees all streams.
	Stream   string
	Category string
	Prefix   string // of the streams' names
}

// Clone returns a copy that shares no memory with c, or nil if c is nil.
func (c *Condition) Clone() *Condition {
	if c == nil {
		return nil
	}
	c = new(*c)
	c.FailIfEventsMatch = c.FailIfEventsMatch.Clone()
	return c
}

// Narrowed reports whether the condition names a stream, a category or a prefix.
func (c *Condition) Narrowed() bool { return c.Stream != "" || c.Category != "" || c.Prefix != "" }

// Covers reports whether the condition sees the events of a stream.
func (c *Condition) Covers(stream string) bool {
	switch {
	case IsSystem(stream):
		return false
	case c.Stream != "":
		return stream == c.Stream
	case c.Category != "":
		return Category(stream) == c.Category
	}
	return strings.HasPrefix(stream, c.Prefix)
}

// Unless returns the part of an append that makes it fail if any event matches.
func Unless(m Match) Write { return UnlessSince(m, Mark{}) }

// UnlessSince returns the part of an append that makes it fail if an event after the
// mark matches:
//
//	var read firn.Mark
//	for event, err := range db.Read(ctx, firn.Query{Match: room, Mark: &read}) { … }
//	_, err := db.Append(ctx, firn.To("booking-7", firn.Any, booked), firn.UnlessSince(room, read))
func UnlessSince(m Match, read Mark) Write {
	return Write{Condition: &Condition{FailIfEventsMatch: m, After: read.At, History: read.History}}
}

// UnlessHas returns the part of an append or a schedule that stops it if a stream has an
// event of one of the types:
//
//	firn.UnlessHas("order-7", "OrderPaid", "OrderCancelled")
func UnlessHas(stream string, types ...string) Write {
	return Unless(Match{{Types: types}}).InStream(stream)
}

// InStream narrows the condition that [Unless] or [UnlessSince] has made to one stream.
func (w Write) InStream(stream string) Write { return w.narrowed(stream, "", "") }

// InCategory is like [Write.InStream], for the streams of a category.
func (w Write) InCategory(category string) Write { return w.narrowed("", category, "") }

// InPrefix is like [Write.InStream], for the streams whose names begin with prefix:
//
//	firn.UnlessSince(room, read).InPrefix("acme-")
func (w Write) InPrefix(prefix string) Write { return w.narrowed("", "", prefix) }

// narrowed gives a write without a condition an empty one, so that it is refused.
func (w Write) narrowed(stream, category, prefix string) Write {
	var c Condition
	if w.Condition != nil {
		c = *w.Condition
	}
	c.Stream, c.Category, c.Prefix = stream, category, prefix
	w.Condition = &c
	return w
}

// CheckConditions returns an error if the conditions of one append are invalid in
// themselves.
func CheckConditions(conditions ...*Condition) error {
	names := 0
	for _, c := range conditions {
		if err := c.FailIfEventsMatch.Check(); err != nil {
			return err
		}
		if err := c.checkStreams(); err != nil {
			return err
		}
		names += c.FailIfEventsMatch.names()
	}
	if names > MatchNamesMax {
		return Errorf(ErrTooLarge, "the conditions of the append name %d types and tags; at most %d are allowed", names, MatchNamesMax)
	}
	return nil
}

func (c *Condition) checkStreams() (err error) {
	name := c.Stream + c.Category + c.Prefix
	switch {
	case name == "":
	case IsSystem(name):
		return Errorf(ErrInvalid, "the condition is narrowed to %.64q, but conditions do not see system streams; name other streams", name)
	case name == c.Stream:
		err = CheckStreamName(name)
	case name == c.Category:
		err = CheckCategory(name)
	case name == c.Prefix:
		err = checkText("prefix", name, StreamNameBytesMax)
	default:
		return Errorf(ErrInvalid, "the condition has the stream %.64q, the category %.64q and the prefix %.64q; give at most one of them", c.Stream, c.Category, c.Prefix)
	}
	if err != nil {
		return Errorf(ErrInvalid, "the streams of the condition: %v", err)
	}
	return nil
}

// CheckAfter returns an error if c.After cannot come from a store with this head and
// history.
func (c *Condition) CheckAfter(head Position, history ID) error {
	if !c.History.IsZero() && c.History != history {
		return Errorf(ErrOtherHistory, "the condition's position %d is of history %v, but this store is in history %v; read again and decide again", c.After, c.History, history)
	}
	if c.After > head {
		return Errorf(ErrInvalid, "the condition is after position %d, but the store ends at position %d; use the position that the read returned", c.After, head)
	}
	return nil
}

// ConditionError describes a [Condition] that failed.
//
// The first event that matches a `failIfEventsMatch`.
type ConditionError struct {
	Index    int      `json:"index"` // The index of the failed condition among those of the append (`failIfEventsMatch`), from 0
	Head     Position `json:"head"`  // The head position at the time of the check
	Position Position `json:"position"`
	Stream   string   `json:"stream"`
	Revision Revision `json:"revision"`
	Type     string   `json:"type"` // As stored
	ID       ID       `json:"id"`
}

func (c *ConditionError) Error() string {
	return fmt.Sprintf("condition %d failed: the event at position %d matches it (type %q, stream %q, revision %d, id %s); read again and decide again",
		c.Index+1, c.Position, c.Type, c.Stream, c.Revision, c.ID)
}

// Err returns the conflict as an *Error.
func (c *ConditionError) Err() *Error {
	return &Error{Kind: ErrConflict, Message: c.Error(), Stream: c.Stream, Condition: c}
}
