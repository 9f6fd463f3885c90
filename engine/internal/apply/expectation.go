package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
)

// evaluate returns why a write is refused, or nil.
func (s *streamState) evaluate(w *command.Write) error {
	if s.tombstoned() {
		if w.Expect == firn.None && len(w.Records) == 0 {
			return nil // the condition "the stream does not exist" holds
		}
		return lookup.TombstonedError(s.name, s.life.Tombstoned)
	}
	return s.meets(w.Expect)
}

// meets returns how the stream fails an expectation, or nil.
func (s *streamState) meets(want firn.Expectation) error {
	actual := lookup.EndingBefore(s.next)
	met := false
	switch want {
	case firn.Any:
		met = true
	case firn.None:
		met = s.next == 0 || s.isDeleted()
	case firn.Exists:
		met = s.next > 0 && !s.isDeleted()
	default:
		met = want == actual
	}
	if met {
		return nil
	}
	return (&firn.ConflictError{Stream: s.name, Expected: want, Actual: actual, Deleted: s.isDeleted()}).Err()
}

// evaluateChange returns why a change of the stream's life is refused, or nil.
func (s *streamState) evaluateChange(expect firn.Expectation, life firn.Life) error {
	if s.tombstoned() {
		return lookup.TombstonedError(s.name, s.life.Tombstoned)
	}
	if err := s.meets(expect); err != nil {
		return err
	}
	truncate, isTruncate := life.(firn.Truncate)
	if _, isDelete := life.(firn.Delete); !isDelete && !isTruncate {
		return nil
	}
	switch {
	case s.next == 0:
		return lookup.NotFoundError(s.name)
	case s.isDeleted():
		return lookup.DeletedError(s.name, s.life.DeletedAt)
	case uint64(truncate.Before) > s.next:
		return firn.Errorf(firn.ErrInvalid, "cannot truncate stream %q before revision %d; use at most its next revision, %d", s.name, truncate.Before, s.next)
	}
	return nil
}
