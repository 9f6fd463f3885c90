package firn

// RedeliveryMax is the most events that one [Redelivery] may select.
const RedeliveryMax = 10_000

// Redelivery selects events that a consumer group delivers again. An event must be visible, and must
// match the group's filter and every field that is set. At least one of the fields up to Where must be set.
type Redelivery struct {
	IDs      []ID
	Streams  []string
	Types    []string
	From, To Point  // positions or moments, both inclusive
	Where    string // a jq condition on the event's data; $event is the whole event

	// Through leaves out the events after a position. With that of a dry run, no event is selected that
	// was appended since.
	Through Position
	DryRun  bool // only count
}

// Redelivered counts the events that a [Redelivery] has selected, by the state that they had.
type Redelivered struct {
	Handled  uint64 // or dropped, or passed: they are delivered again
	Parked   uint64 // they are replayed, and the events that wait for them follow
	Retrying uint64 // they are delivered at once, from attempt 1
	Waiting  uint64 // they are delivered ahead of the parked event that they wait for
	Pending  uint64 // they are in flight or on their way already, and are not delivered twice

	Through Position // up to which events were selected
}

// Count returns the number of selected events.
func (r *Redelivered) Count() uint64 {
	return r.Handled + r.Parked + r.Retrying + r.Waiting + r.Pending
}
