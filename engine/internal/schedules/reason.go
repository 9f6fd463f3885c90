package schedules

import (
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fixedtext/reasons"
)

// reason says why a schedule is skipped or has failed. It is stored, and the hash chain covers it.
// So its text is one of package fixedtext, or comes with the entry. It is never an error's message.
type reason struct {
	kind firn.Kind
	text string
}

func (r *reason) Error() string { return r.text }

// reasonFor returns the reason to store for the refusal of a schedule's writes. It returns other
// errors as they are.
func (a *Applier) reasonFor(err error, writes []command.Write) (*reason, error) {
	if r, ok := errors.AsType[*reason](err); ok {
		return r, nil
	}
	if r, ok := errors.AsType[command.RefusedByLeader](err); ok {
		return &reason{r.Refusal.Kind, r.Refusal.Message}, nil
	}
	refusal, ok := errors.AsType[*firn.Error](err)
	if !ok || command.IsFatal(refusal) || command.IsStale(refusal) || command.IsUnchecked(refusal) {
		return nil, err
	}
	text := storedText(refusal, writes)
	switch {
	case text != "":
	case a.log.Version() >= command.VersionFixedReasons:
		text = reasons.Refused(refusal.Kind.String())
	default: // as earlier releases do; only writes that an erasure has made invalid get here
		text = refusal.Message
	}
	return &reason{refusal.Kind, text}, nil
}

// storedText builds the text for a refusal from its fields. It returns "" if there is none.
func storedText(e *firn.Error, writes []command.Write) string {
	switch {
	case e.Conflict != nil:
		return conflictText(e.Conflict)
	case e.Condition != nil:
		c := e.Condition
		return reasons.ConditionFailed(uint64(c.Index+1), uint64(c.Position), c.Type, c.Stream, uint64(c.Revision), c.ID.String())
	case e.Kind == firn.ErrTombstoned && len(e.Positions) > 0:
		return reasons.Tombstoned(e.Stream, uint64(e.Positions[0]))
	case len(e.IDs) > 0:
		return repetitionText(e, writes)
	}
	return ""
}

func conflictText(c *firn.ConflictError) string {
	expected := reasons.ExpectedExists
	if revision, exact := c.Expected.Exact(); exact {
		expected = reasons.ExpectedRevision(uint64(revision))
	} else if c.Expected == firn.None {
		expected = reasons.ExpectedNone
	}
	actual := reasons.ActualNone
	if revision, exists := c.Actual.Exact(); exists && c.Deleted {
		actual = reasons.ActualDeleted(uint64(revision))
	} else if exists {
		actual = reasons.ActualRevision(uint64(revision))
	}
	return reasons.Conflict(c.Stream, expected, actual)
}

// repetitionText is storedText for a refusal that names stored ids.
func repetitionText(e *firn.Error, writes []command.Write) string {
	events := 0
	for _, w := range writes {
		events += len(w.Records)
	}
	first := e.IDs[0].String()
	switch {
	case e.Kind == firn.ErrIDReused && len(e.Positions) > 0:
		return reasons.IDReused(e.Stream, first, uint64(e.Positions[0]))
	case e.Kind == firn.ErrDeletedSince && len(e.Positions) > 1:
		return reasons.StoredAndDeleted(first, e.Stream, uint64(e.Positions[0]), uint64(e.Positions[1]))
	case e.Kind == firn.ErrPartialRepeat && len(e.IDs) < events:
		return reasons.SomeStored(uint64(len(e.IDs)), uint64(events), first)
	case e.Kind == firn.ErrPartialRepeat:
		return reasons.StoredOutOfOrder(uint64(events), first)
	}
	return ""
}
