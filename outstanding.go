package firn

import "time"

// Limits of [Outstanding].
const (
	OutstandingMax       = 100  // schedules, and unhandled events of each group
	OutstandingEventsMax = 1000 // revisions in the range of a query
)

// OutstandingQuery asks what is yet to happen for a stream.
type OutstandingQuery struct {
	Stream string

	// With a Count, the answer has the events of that many revisions, starting at From, whether or not
	// they are handled. Without one, it has the stream's unhandled events.
	From  Revision
	Count uint64
}

// Check returns an error if the query is invalid.
func (q *OutstandingQuery) Check() error {
	switch {
	case q.Count > OutstandingEventsMax:
		return Errorf(ErrTooLarge, "the count is %d; the limit is %d revisions per request", q.Count, OutstandingEventsMax)
	case q.Count == 0 && q.From > 0:
		return Errorf(ErrInvalid, "from is %d, but count is not set; set both or neither", q.From)
	}
	return CheckStreamName(q.Stream)
}

// Outstanding says what is yet to happen for a stream. It leaves out the schedules and the groups that
// the caller may not see.
type Outstanding struct {
	Schedules       []StreamSchedule // the pending and the failed ones, by due time
	MoreSchedules   bool
	SchedulesPaused bool

	Groups []StreamGroup // all that follow the stream or have parked one of its events, by name

	// Restricted says that the caller's permissions may hide schedules or groups.
	Restricted bool
}

// StreamSchedule is a schedule that appends to a stream. It has no Writes.
type StreamSchedule struct {
	ScheduleInfo
	Types         []string // of its events for this stream
	CorrelationID string   // of the first of them
}

// StreamGroup says where a consumer group stands with the events of one stream.
type StreamGroup struct {
	Group      string `json:"group"`
	Paused     bool   `json:"paused"`
	Consumers  uint32 `json:"consumers"`
	MayConsume bool   `json:"may_consume"` // The caller may replay, drop and redeliver

	Events []EventStatus `json:"events" openapi:"-"` // The events that the group selects or has parked, by revision
	More   bool          `json:"more"`               // There may be further unhandled events
}

// EventStatus is the state of an event in a consumer group.
type EventStatus struct {
	Revision Revision `json:"revision"`
	Position Position `json:"position"`
	ID       ID       `json:"id,omitzero"`   // It is not set if the event is hidden
	Type     string   `json:"type,omitzero"` // It is not set if the event is hidden

	// `pending`, `in_flight`, `retrying`, `parked`, `waiting`, `handled`, `dropped` or `passed`
	State     DeliveryState `json:"state"`
	Failures  uint32        `json:"failures"`      // The number of failed attempts
	LastError string        `json:"last_error"`    // Empty if there was no error, or if the event has since been erased or hidden
	Time      time.Time     `json:"time,omitzero"` // The end of its lease, its next attempt, or when it was parked or dropped
	WaitsFor  Revision      `json:"waits_for"`     // If it is waiting: the revision of the parked or retrying event that comes first
}

// DeliveryState is what a consumer group has done with an event.
type DeliveryState string

// The values of [DeliveryState].
const (
	DeliveryPending  DeliveryState = "pending"   // it is delivered when a consumer gets to it
	DeliveryInFlight DeliveryState = "in_flight" // a consumer has it
	DeliveryRetrying DeliveryState = "retrying"  // an attempt has failed, and another follows
	DeliveryParked   DeliveryState = "parked"
	DeliveryWaiting  DeliveryState = "waiting" // another event of its stream is parked or retrying
	DeliveryHandled  DeliveryState = "handled" // a consumer has acknowledged or skipped it
	DeliveryDropped  DeliveryState = "dropped" // it was parked, and then given up

	// DeliveryPassed says that the group is past the event but may never have delivered it: the group
	// began later, was moved forward, or had another filter.
	DeliveryPassed DeliveryState = "passed"
)

// Unhandled reports whether the group has yet to handle an event in this state.
func (s DeliveryState) Unhandled() bool {
	return s != DeliveryHandled && s != DeliveryDropped && s != DeliveryPassed
}
