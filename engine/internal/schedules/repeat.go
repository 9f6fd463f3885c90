package schedules

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// Repetitions returns the results of the operations that were made before, with zero
// values for the others, and the position at which the last of their appends has ended.
// An id that was used with another due time or other writes is an ErrIDReused. intact
// reports whether the writes of a schedule are to be compared; nil: neither they nor the time.
// version is the cluster's.
func (r *Reader) Repetitions(ops []*command.ScheduleOp, now int64, version uint64, intact func(*Schedule) (bool, error)) (results []firn.ScheduleResult, end firn.Position, err error) {
	results = make([]firn.ScheduleResult, len(ops))
	for i, op := range ops {
		made, err := load(r, receiptKey(op.ID), readReceipt)
		if err != nil {
			return nil, 0, err
		}
		if made == nil {
			continue
		}
		s, err := r.setAt(made.Key, made.Set)
		if err != nil {
			return nil, 0, err
		}
		same := made.Action == op.Action && (givenKey(made.Key) == op.Key || s.hasID(op.Key))
		if same && intact != nil {
			same, err = r.sameContent(op, made, s, version, intact)
		}
		if err != nil {
			return nil, 0, err
		}
		if !same {
			return nil, 0, firn.ScheduleIDReused(op.ID)
		}
		results[i] = s.result(op.Key, now)
		results[i].Repeated, end = true, max(end, made.End)
		if s.pending() {
			results[i].Doomed = made.Doom.explain(op.Writes)
		}
	}
	return results, end, nil
}

// WritesSetBy returns the stored writes of the schedule that the operation with an id has set. They
// are nil if a scavenge has removed them.
func (r *Reader) WritesSetBy(id firn.ID) (writes []command.Write, known bool, err error) {
	made, err := load(r, receiptKey(id), readReceipt)
	if made == nil || made.Action != firn.ScheduleSet {
		return nil, false, err
	}
	s, err := r.setAt(made.Key, made.Set)
	if s == nil || err != nil {
		return nil, false, err
	}
	writes, err = r.writes(s)
	return writes, err == nil, err
}

// hasID reports whether a text is the id of s. s may be nil.
func (s *Schedule) hasID(text string) bool {
	id, err := firn.ParseID(text)
	return s != nil && err == nil && id == s.ID
}

// sameContent compares an operation with the one that has left a receipt. A receipt is kept
// for good, so it has no hash of the writes, by which erased content could be guessed.
func (r *Reader) sameContent(op *command.ScheduleOp, made *receipt, s *Schedule, version uint64, intact func(*Schedule) (bool, error)) (bool, error) {
	if made.Given.Kind != givenNothing && made.Given != dueGiven(op) {
		return false, nil
	}
	if op.Action != firn.ScheduleSet {
		return true, nil
	}
	rule := op.Recurrence
	rule.CatchUp = cmp.Or(rule.CatchUp, s.Recurrence.CatchUp) // an operation that is not proposed may have the default
	if !s.Recurrence.Equal(rule) {
		return false, nil
	}
	if ok, err := intact(s); !ok {
		return true, err
	}
	stored, err := r.writes(s)
	if stored == nil || err != nil {
		return true, err
	}
	if version >= command.VersionOrderedAppends { // an earlier release may have grouped one of the two
		return slices.EqualFunc(byStream(stored), byStream(op.Writes), sameWrite), nil
	}
	return slices.EqualFunc(stored, op.Writes, sameWrite), nil
}

// byStream returns the conditions in their order, and then one write for each stream, by name.
func byStream(writes []command.Write) (joined []command.Write) {
	writes = slices.Clone(writes)
	slices.SortStableFunc(writes, func(a, b command.Write) int { return bytes.Compare(a.Stream, b.Stream) })
	for i, w := range writes {
		if i == 0 || w.Condition != nil || !bytes.Equal(w.Stream, writes[i-1].Stream) {
			joined = append(joined, command.Write{Stream: w.Stream, Condition: w.Condition})
		}
		whole := &joined[len(joined)-1]
		whole.Expect, whole.Records = cmp.Or(whole.Expect, w.Expect), append(whole.Records, w.Records...)
	}
	return joined
}

// sameWrite ignores what a condition has from a read, because a retry may have read again.
func sameWrite(a, b command.Write) bool {
	if x, y := a.Condition, b.Condition; x != nil && y != nil {
		erased := slices.ContainsFunc(x.FailIfEventsMatch, func(item firn.MatchItem) bool { return slices.Contains(item.Tags, firn.TagErased) })
		return (erased || x.FailIfEventsMatch.Equal(y.FailIfEventsMatch)) && x.Stream == y.Stream && x.Category == y.Category && x.Prefix == y.Prefix
	}
	return bytes.Equal(a.Stream, b.Stream) && a.Expect == b.Expect && slices.EqualFunc(a.Records, b.Records, sameRecord)
}

func sameRecord(a, b []byte) bool {
	x, errA := record.ParseDraft(a)
	y, errB := record.ParseDraft(b)
	return errA == nil && errB == nil && (x.Erased || x.SameContent(&y))
}

// keptEverywhere reports whether no node can have erased the writes of a schedule.
func (a *Applier) keptEverywhere(s *Schedule) (bool, error) {
	for _, stream := range s.Streams {
		if lost, err := a.log.MayBeErased(stream); lost || err != nil {
			return false, err
		}
	}
	return true, nil
}

// given is the due time as an operation has given it.
type given struct {
	Kind  byte
	Value int64
}

const (
	givenNothing  = 0 // a cancellation, or an operation before command.VersionDeadlines
	givenMoment   = 1 // µs since 1970
	givenDuration = 2 // µs, rounded up as the TCP protocol does
	givenNoStart  = 3 // a recurrence without a due time
)

func dueGiven(op *command.ScheduleOp) given {
	due := record.Micros(op.DueFrom(record.Time(0)))
	switch {
	case op.In != nil:
		return given{givenDuration, due}
	case !op.Due.IsZero():
		return given{givenMoment, due}
	case !op.Recurrence.IsZero():
		return given{Kind: givenNoStart}
	}
	return given{}
}

// Receipt is what is kept of an operation for good.
type Receipt struct {
	Key        string
	Begin, End firn.Position // the head before and after its append
}

// Receipt returns that of the operation with an id, if it was made.
func (r *Reader) Receipt(id firn.ID) (_ Receipt, known bool, err error) {
	made, err := load(r, receiptKey(id), readReceipt)
	if made == nil {
		return Receipt{}, false, err
	}
	return Receipt{givenKey(made.Key), made.Begin, made.End}, true, nil
}
