package firn

import "slices"

// RedeliveryMax is the most events that one [Redelivery] may select.
const RedeliveryMax = 10_000

// Redelivery selects events that a consumer group delivers again. An event must be visible, and must
// match the group's filter and every field that is set. At least one of the fields up to Where must be set.
type Redelivery struct {
	IDs      []ID     `wire:"max=RedeliveryMax"`
	Streams  []string `wire:"max=RedeliveryMax"`
	Types    []string `wire:"max=RedeliveryMax"`
	From, To Point    // positions or moments, both inclusive
	Where    string   // a jq condition on the event's data; $event is the whole event

	// Through leaves out the events after a position. With that of a dry run, no event is selected that
	// was appended since.
	Through Position
	DryRun  bool // only count
}

// Check returns an error if the selection is invalid.
func (r *Redelivery) Check() error {
	longest := max(len(r.IDs), len(r.Streams), len(r.Types))
	hasTime := !r.From.IsZero() || !r.To.IsZero()
	switch {
	case isEmptyList(r.IDs), isEmptyList(r.Streams), isEmptyList(r.Types):
		return Errorf(ErrInvalid, "a list of ids, streams or types is empty; add at least one item, or omit the list")
	case longest == 0 && !hasTime && r.Where == "":
		return Errorf(ErrInvalid, "no events are selected; select them by id, stream, type, time or a condition")
	case longest > RedeliveryMax:
		return Errorf(ErrTooLarge, "a list has %d ids, streams or types; the limit is %d per request", longest, RedeliveryMax)
	case slices.Contains(r.IDs, ID{}), slices.Contains(r.Types, ""):
		return Errorf(ErrInvalid, "the selection contains a zero id or an empty type, which matches no event; remove it")
	case r.From.Kind() == PointRevision, r.To.Kind() == PointRevision:
		return Errorf(ErrInvalid, "from and to cannot be revisions; use a position, such as @120, or a time")
	case r.isReversed():
		return Errorf(ErrInvalid, "from (%v) is after to (%v); swap them", r.From, r.To)
	}
	for _, stream := range r.Streams {
		if err := CheckStreamName(stream); err != nil {
			return err
		}
	}
	return nil
}

// isEmptyList is true for a list that a program has filtered down to nothing. That must not select all.
func isEmptyList[T any](list []T) bool { return list != nil && len(list) == 0 }

func (r *Redelivery) isReversed() bool {
	switch kind := r.From.Kind(); {
	case kind != r.To.Kind():
		return false
	case kind == PointMoment:
		return r.From.Moment().After(r.To.Moment())
	default:
		return kind == PointPosition && r.From.Position() > r.To.Position()
	}
}

// Redelivered counts the events that a [Redelivery] has selected, by the state that they had.
type Redelivered struct {
	Handled  uint64 `json:"handled"`  // Handled, dropped or passed. They are delivered again
	Parked   uint64 `json:"parked"`   // They are replayed, and the events that wait for them follow
	Retrying uint64 `json:"retrying"` // They are delivered at once, from attempt 1
	Waiting  uint64 `json:"waiting"`  // They are delivered ahead of the parked event that they wait for
	Pending  uint64 `json:"pending"`  // In flight or yet to come. They are delivered only once

	Through Position `json:"through"` // The position up to which events were selected

	// Fewer may arrive, because a KurrentDB subscription skips the events outside its own filter
	Estimated bool `json:"estimated,omitempty" wire:"optional"`
}

// Count returns the number of selected events.
func (r *Redelivered) Count() uint64 {
	return r.Handled + r.Parked + r.Retrying + r.Waiting + r.Pending
}
