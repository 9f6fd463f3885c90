package firn

import (
	"fmt"
	"slices"
)

// Command says which command an append carries out, so that the store can tell a retry from
// another command with the same id. Package client/aggregate fills it in.
//
// The store keeps Target and Input with the append's first event, where no reader sees them and an
// erasure of the event removes them. It refuses the append with ErrIDReused if another command has
// the id, among the streams that the caller may read or that the append writes.
//
// An append whose only write has nothing but a Command stores nothing, and looks the command up.
// Its result is Repeated if the command is stored and visible. Position is then that of its first
// event, or if it only changed schedules, that of its append.
type Command struct {
	ID     ID // of the command's first event: DeriveID(command, 0); zero: it has no id
	Target ID // the fingerprint of the stream or query that was decided on; zero: a plain append
	Input  ID // the fingerprint of the command's input; zero: none was given

	// Stream, unless empty, is the only stream in which the id stands for this command.
	Stream string

	// Last selects events of which the decision has used only the last visible one. The append
	// fails with ErrProgram if a later one is hidden, or may have been removed. Its After is the position
	// of that event, or 0. If the append has a condition on the same events, a match between the two
	// positions is an ErrConflict.
	Last *Condition
}

// Required reports whether a store that does not know commands must refuse the append. Otherwise
// it may ignore c, which may be nil.
func (c *Command) Required() bool { return c != nil && (!c.Input.IsZero() || c.Last != nil) }

// SplitCommand returns the command of an append, or nil, and the writes without it.
func SplitCommand(writes []Write) (*Command, []Write) {
	i := slices.IndexFunc(writes, func(w Write) bool { return w.Command != nil })
	if i < 0 {
		return nil, writes
	}
	c, rest := writes[i].Command, slices.Clone(writes)
	w := &rest[i]
	w.Command = nil
	if isEvents := w.Stream != "" || len(w.Drafts) > 0; !isEvents && w.Condition == nil && w.Schedule == nil {
		rest = slices.Delete(rest, i, i+1)
	}
	return c, rest
}

// Check returns an error if the command is invalid in itself. first is the id of the append's
// first event, or zero.
func (c *Command) Check(first ID) error {
	switch {
	case c.ID.IsZero() && !c.Target.IsZero():
		return Errorf(ErrInvalid, "the command has a target but no id; set it to the id of the command's first event")
	case c.Target.IsZero() && !c.Input.IsZero():
		return Errorf(ErrInvalid, "the command has an input but no target; set both")
	case !c.ID.IsZero() && !first.IsZero() && c.ID != first:
		return Errorf(ErrInvalid, "the command has the id %s, but its first event has %s; leave out the ids of a decision's events", c.ID, first)
	case c.Last != nil:
		return CheckConditions(c.Last)
	}
	return nil
}

// CommandUse is an earlier append with the id of a [Command]. It is for those who implement a [Store].
type CommandUse struct {
	Stream   string // of its first event; "": it only changed schedules
	Position Position
	Hidden   bool

	Marked        bool // it was made with a Command, and not erased since
	Target, Input ID

	LastUnchecked string // as in its result
}

// is reports whether a use is known to be this command.
func (c *Command) is(u CommandUse) bool {
	sameInput := u.Input == c.Input || u.Input.IsZero() || c.Input.IsZero() || matchesHalf(u.Input, c.Input)
	return u.Marked && u.Target == c.Target && sameInput
}

// matchesHalf compares the fingerprint of an input that has classes with one that says less. The
// first half identifies the values, and the second the values with the names of their classes.
// docs/internals/decisions/command-ids.md has the rule.
func matchesHalf(stored, given ID) bool {
	const half, versionByte, withClasses = 8, 6, 8
	if stored[versionByte]>>4 != withClasses {
		return false
	}
	hasClasses := given[versionByte]>>4 == withClasses
	given[versionByte] = given[versionByte]&0x0f | withClasses<<4
	sameValues, sameNames := [half]byte(stored[:half]) == [half]byte(given[:half]), [half]byte(stored[half:]) == [half]byte(given[half:])
	if hasClasses {
		isAnyClass := [half]byte(given[half:]) == [half]byte{}
		return sameValues && isAnyClass
	}
	return sameValues || sameNames
}

// Find returns the visible use that is this command, or nil. If the id belongs to another command, it
// returns that one's use with an ErrIDReused, and a decision's rather than a plain append's.
func (c *Command) Find(uses []CommandUse) (*CommandUse, error) {
	var other *CommandUse
	for i, u := range uses {
		if c.is(u) && !u.Hidden {
			return &uses[i], nil
		}
		if u.Marked && (other == nil || other.Target.IsZero()) {
			other = &uses[i]
		}
	}
	if other == nil || slices.ContainsFunc(uses, c.is) {
		return nil, nil
	}
	return other, c.reused(*other)
}

// Admit returns an ErrIDReused unless the append is the first with its id, or can only be taken for a
// retry. first is the stream of its first event. Without events, knownOps says whether all its changes
// of schedules were made before.
func (c *Command) Admit(uses []CommandUse, first string, knownOps bool) error {
	if _, err := c.Find(uses); err != nil || len(uses) == 0 {
		return err
	}
	for _, u := range uses {
		mayBeSame, samePlace := c.is(u) || !u.Marked, u.Stream == first && (first != "" || knownOps)
		if mayBeSame && samePlace {
			return nil
		}
	}
	return c.reused(uses[0])
}

func (c *Command) reused(u CommandUse) *Error {
	how := "with another result"
	switch {
	case !u.Marked:
	case u.Target.IsZero():
		how = "by a plain append"
	case u.Target != c.Target:
		how = "for another stream or query"
	case !c.is(u):
		how = "with other input"
	}
	where := fmt.Sprintf("at position %d", u.Position)
	if u.Stream != "" {
		where += fmt.Sprintf(" in stream %q", u.Stream)
	}
	advice := "use a new id for a new command"
	if !u.Marked { // it may be a retry
		advice = "if that was another command, give this one a new id"
	}
	e := Errorf(ErrIDReused, "the command's id was already used %s, %s; %s", how, where, advice)
	e.Stream, e.IDs, e.Positions = u.Stream, []ID{c.ID}, []Position{u.Position}
	return e
}

// LastCategory returns the category in which a [Command]'s Last event counts. It is "" for all streams
// without a category, and for those that begin with a UUID, each of which would have its own.
func LastCategory(stream string) string {
	const uuidLength = 36
	if len(stream) >= uuidLength {
		if _, err := ParseID(stream[:uuidLength]); err == nil {
			return ""
		}
	}
	return Category(stream)
}

// CheckLastSeen returns an ErrConflict if the newest match of a [Command]'s Last was hidden when the
// decision read, and is visible again. The append's own condition sees only matches after that read.
func CheckLastSeen(last *Condition, newest Position, conditions []*Condition) error {
	ignoresNewest := func(c *Condition) bool {
		return c != nil && c.After >= newest && c.FailIfEventsMatch.Equal(last.FailIfEventsMatch)
	}
	if newest <= last.After || !slices.ContainsFunc(conditions, ignoresNewest) {
		return nil
	}
	return Errorf(ErrConflict, "the last event that matches the query is at position %d, but the decision saw none after position %d; read again and decide again", newest, last.After)
}

// LastHidden returns the error for a [Command] whose Last event is hidden.
func LastHidden(stream string, at Position) *Error {
	e := Errorf(ErrProgram, "the last event that matches the query, at position %d in stream %q, is deleted, truncated or has expired, so the state is unknown; append a matching event to continue from", at, stream)
	e.Stream, e.Positions = stream, []Position{at}
	return e
}

// LastMayBeRemoved returns the error for a [Command] whose Last event may have been in a stream.
func LastMayBeRemoved(stream string) *Error {
	e := Errorf(ErrProgram, "the last event that matches the query may be among those that were scavenged or erased from stream %q, so the state is unknown; append a matching event to continue from, or narrow the query to other streams", stream)
	e.Stream = stream
	return e
}
