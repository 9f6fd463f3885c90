package firn

import (
	"context"
	"iter"
	"time"
)

// Group is a consumer group: a subscription that several consumers share and
// whose progress the cluster keeps. Zero durations and numbers mean the
// default.
type Group struct {
	Name string

	// What the group follows: exactly one of Stream, Category and All. UpdateGroup
	// cannot change this or the filter; a [Deployment] can.
	Stream         string
	Category       string
	All            bool
	Types          []string `wire:"max=typesMax"` // as in [Query]
	TypePrefixes   []string `wire:"max=typesMax"`
	StreamPrefixes []string `wire:"max=typesMax"`
	From           Point    // where the group starts; zero: the first event

	Unordered   bool          // deliver a stream's next event before the previous one is settled
	OnPark      OnPark        `wire:"max=1"` // what happens to the later events of a stream when one is parked
	MaxAttempts uint32        // deliveries of an event before it is parked; default 10
	Lease       time.Duration // how long a consumer may take for a delivery; default 30 s
	InFlight    uint32        // deliveries that one consumer may hold; default 256
	RetryMin    time.Duration // pause before the second attempt; doubles with each further one; default 1 s
	RetryMax    time.Duration // longest pause; default 5 min

	// Extra has the settings of a group that a KurrentDB client has created. The TCP
	// protocol does not carry it, and an update without it keeps it.
	Extra string `wire:"-"`

	// Strategy is for unordered groups, and is carried and kept together with Extra.
	Strategy Strategy `wire:"-"`

	// Match is part of what the group follows, as in [Query]. Alone it implies All.
	Match Match `wire:"optional,nil"`

	// Erasures also delivers the events of type [TypeErased] that concern the streams which the
	// group follows, whatever its types and tags. [ErasedOf] reads them.
	Erasures bool `wire:"optional"`

	// Paused says that the group delivers nothing until it is resumed. CreateGroup and
	// UpdateGroup ignore it.
	Paused bool `wire:"optional"`

	// BypassTypes are delivered even while their stream waits for a parked event, as a timeout should be.
	// They are not delivered again when the stream continues. An update with nil keeps them, and one with
	// an empty list removes them.
	BypassTypes []string `wire:"optional,nil,max=typesMax"`

	// Rate and Concurrency limit the deliveries to all consumers together. Zero: no limit.
	Rate        Rate   `wire:"since=2"`
	Concurrency uint32 `wire:"since=2"` // deliveries that are unsettled at the same time

	// SkipHidden passes the events that are deleted, truncated or expired before they are handled.
	// Otherwise the group gets them, and scavenges leave them for as long as Hold; default 7 days.
	SkipHidden bool          `wire:"since=2"`
	Hold       time.Duration `wire:"since=2"`

	// Lost names the events that a scavenge has removed although the group had not settled them. The
	// group delivers nothing until it is resumed by name. CreateGroup and UpdateGroup ignore it.
	Lost string `wire:"since=2"`
}

// Rate allows so many events in any period of a length. The zero Rate is no limit.
type Rate struct {
	Events uint32
	Per    time.Duration
}

// Hold describes the hidden events that scavenges leave, because they are still needed.
type Hold struct {
	Kind   string    `json:"kind"` // What needs them: `group`
	Name   string    `json:"name"`
	Events uint64    `json:"events"`
	Bytes  uint64    `json:"bytes"`
	Since  time.Time `json:"since"` // When the first of them was hidden
	Until  time.Time `json:"until"` // From then on, a scavenge removes that event
}

// Strategy says which consumer of an unordered group gets an event.
type Strategy uint8

// The values of [Strategy]. In a pinned group, the events with one key go to one
// consumer, in order, without waiting for each other's answers. The stream of a
// [TypeLink] is the one that it points to.
const (
	Balanced            Strategy = iota // the one with the fewest deliveries; equals take turns
	ToSingle                            // the one that joined first among those that have room
	PinnedByStream                      // the key is the stream
	PinnedByCorrelation                 // the key is the correlation id; without one, the stream
	InTurn                              // each that has room, in the order in which they joined
)

// OnPark says what happens to the later events of a stream when an ordered
// group parks one.
type OnPark uint8

// The values of [OnPark]. The numbers are stored on disk and sent over the
// wire.
const (
	ParkStops     OnPark = 0 // they wait until the parked event is replayed or dropped
	ParkContinues OnPark = 1 // they are delivered
)

// Delivery is an event that a consumer holds until it settles it or the lease
// ends.
type Delivery struct {
	Event   Event
	Token   Token
	Attempt uint32 // from 1
	Replay  bool   // the event was parked or settled before, or the group was rewound past it

	// LastAttempt says that the event is parked if this attempt fails.
	LastAttempt bool
}

// Token identifies one delivery. It is void once the delivery is settled, its
// lease has ended, the consumer is gone or another node leads. A void token
// changes nothing; see [ErrStale].
type Token struct {
	Epoch  uint64 // of the leadership that made the delivery
	Number uint64
}

// Outcome is a consumer's answer to a delivery.
type Outcome uint8

// The values of [Outcome]. The numbers up to GiveBack are sent over the wire.
const (
	Ack        Outcome = 1 // done
	RetryLater Outcome = 2 // failed: deliver it again, after a delay
	Park       Outcome = 3 // set it aside for a person to look at
	Skip       Outcome = 4 // not wanted; counts as done

	// GiveBack returns deliveries that were not started, from a consumer that is
	// about to close. They go to other consumers without counting as an attempt,
	// and this consumer gets nothing more.
	GiveBack Outcome = 5

	// NotNow is like RetryLater, but does not count as an attempt, so it never parks the event.
	NotNow Outcome = 6
)

// Settlement is a consumer's answer to one delivery.
type Settlement struct {
	Token   Token
	Outcome Outcome
	Delay   time.Duration // RetryLater, NotNow: the pause; zero: the group's backoff
	Reason  string        // RetryLater, NotNow, Park: kept with the event, and shown when parked events are listed
}

// Consumer is one consumer of a group. Only one goroutine may use Deliveries;
// Settle may be called from many.
type Consumer interface {
	// Deliveries yields events as they become due. At most as many are unsettled
	// at a time as [Groups.Consume] allowed. It ends with the first error, or when
	// the consumer is closed.
	Deliveries(ctx context.Context) iter.Seq2[Delivery, error]

	// Settle answers deliveries. When it returns nil, the answers are synced at a
	// majority. If some tokens were void, it returns an ErrStale with their
	// number; the other answers still count. After any other error the answers may
	// not have counted, and the events are delivered again.
	Settle(ctx context.Context, answers ...Settlement) error

	// Close returns what is not settled; it is delivered to other consumers at
	// once.
	Close() error
}

// Stale returns the error of a [Consumer.Settle] that had of answers, void of
// them with a void token.
func Stale(void, of int) *Error {
	return Errorf(ErrStale, "%d of %d responses arrived too late and had no effect: the delivery was already settled, its lease expired, or it went to another consumer", void, of)
}

// GroupInfo describes the progress and the load of a group.
type GroupInfo struct {
	Group     Group         `json:"group" openapi:"-"`
	Passed    Position      `json:"passed"`      // Every matching event up to this position is done, parked, or waiting for a parked event
	Head      Position      `json:"head"`        // The store's head position at that time
	Lag       uint64        `json:"lag"`         // The number of matching events that are not done yet
	LagExact  bool          `json:"lag_exact"`   // If false, the lag is an estimate
	LagTime   time.Duration `json:"lag_seconds"` // The age of the oldest matching event that is not done yet
	InFlight  uint64        `json:"in_flight"`   // The number of events that are delivered and not settled
	Retrying  uint64        `json:"retrying"`    // The number of events that are waiting for another attempt
	Parked    uint64        `json:"parked"`
	Waiting   uint64        `json:"waiting_streams"`                  // The number of streams that are waiting for a parked event
	Consumers uint32        `json:"consumers"`                        // An HTTP worker is counted while it is waiting for deliveries or holds any
	Delivered float64       `json:"delivered_per_second" wire:"rate"` // Deliveries per second over the last minute
	Settled   float64       `json:"settled_per_second" wire:"rate"`   // Answers per second over the last minute
	Hidden    uint64        `json:"hidden" wire:"optional"`           // Events that the group has passed, because they were hidden or removed

	// The position after which a new filter applies. It is set only if the group is further than the position that it has
	// passed, as it is while an earlier event is in flight or being retried
	Checkpoint Position `json:"checkpoint,omitempty" wire:"optional"`

	// The number of events that are waiting for a parked event. They are not part of the lag
	WaitingEvents    uint64 `json:"waiting_events" openapi:"required: false" wire:"optional"`
	WaitingEstimated bool   `json:"waiting_estimated,omitempty" wire:"optional"` // That number is from an earlier or incomplete count

	Held *Hold `json:"held,omitempty" wire:"since=2"` // The hidden events that it has yet to settle, as last counted
}

// ParkedEvent is an event that a group has set aside.
type ParkedEvent struct {
	Stream   string    `json:"stream"`
	Revision Revision  `json:"revision"`
	Position Position  `json:"position"`
	ID       ID        `json:"id"`
	Type     string    `json:"type"`
	Attempts uint32    `json:"attempts"`
	Reason   string    `json:"reason"`
	Time     time.Time `json:"time"`   // When it was parked
	Behind   uint64    `json:"behind"` // The number of events in its stream that are waiting for it
}

// ParkedSelection selects parked events of a group. Exactly one field is set.
type ParkedSelection struct {
	Stream string
	ID     ID
	All    bool

	Position Position `wire:"optional"` // of one event; several streams may have an event with the same id
}

// Rewound is the effect of [Groups.Rewind].
type Rewound struct {
	From        Position `json:"from"`        // The position that the group had passed before
	To          Position `json:"to"`          // The position that it has passed afterwards
	Redelivered uint64   `json:"redelivered"` // The number of matching events that are delivered again
}

// Groups is implemented by stores that keep consumer groups. When a call that
// changes something returns without an error, the change is synced at a
// majority. The first three return the position of the event that records the
// change.
type Groups interface {
	CreateGroup(ctx context.Context, g Group) (Position, error)            // ErrAlreadyExists
	UpdateGroup(ctx context.Context, g Group) (Position, error)            // ErrNotFound; ErrInvalid if what it follows changes
	DeleteGroup(ctx context.Context, name string) (Position, error)        // ErrNotFound
	Groups(ctx context.Context) ([]Group, error)                           // sorted by name
	GroupInfo(ctx context.Context, name string) (GroupInfo, error)         // ErrNotFound
	Parked(ctx context.Context, name string) iter.Seq2[ParkedEvent, error] // sorted by position

	// Consume joins a group. The consumer holds at most inFlight unsettled
	// deliveries, and never more than the group's InFlight; 0 means the group's
	// InFlight. A lease also runs while its delivery waits inside the consumer, so
	// ask for no more than can be handled in time. ErrNotFound.
	Consume(ctx context.Context, name string, inFlight uint32) (Consumer, error)

	// Replay delivers parked events again, followed by the events that wait for
	// them, in order. Drop gives up parked events and delivers those that wait for
	// them. Both return the number of parked events concerned.
	Replay(ctx context.Context, name string, which ParkedSelection) (uint64, error)
	Drop(ctx context.Context, name string, which ParkedSelection) (uint64, error)

	// Rewind makes the group start again after a point: a position, a moment, the
	// start or the end. A dry run only reports what would be delivered again.
	Rewind(ctx context.Context, name string, to Point, dryRun bool) (Rewound, error)

	// WaitGroup returns once the group has passed position p (see [GroupInfo]). It
	// returns how many events up to there are parked.
	WaitGroup(ctx context.Context, name string, p Position) (parked uint64, err error)
}

// IdleRetryWait is how soon a retry must be due to keep its group from being idle.
const IdleRetryWait = time.Second

// Idle describes consumer groups that have nothing to deliver and nothing in flight. Its counts are
// those of the events that the groups have not handled, summed over the groups.
type Idle struct {
	Parked    uint64    `json:"parked"`              // The number of parked events in all of the groups
	Retrying  uint64    `json:"retrying"`            // The number of events whose next attempt is more than a second away
	NextRetry time.Time `json:"next_retry,omitzero"` // It is not set if there is none
}

// UnsettledMax limits the events in flight that [Unsettled] lists, and likewise those to be retried.
const UnsettledMax = 50

// Unsettled lists what a consumer group is busy with: first the events in flight, those that are
// held longest first, and then the oldest ones that wait for a retry.
type Unsettled struct {
	Events []UnsettledEvent
	More   bool // the group has more of them
}

// UnsettledEvent is an event that a consumer has, or that waits for another attempt.
type UnsettledEvent struct {
	Stream   string
	Revision Revision
	Position Position
	ID       ID
	Type     string        // as stored
	Age      time.Duration // since it was appended

	InFlight bool
	Held     time.Duration // how long its consumer has had it; 0 unless it is in flight
	Due      time.Time     // the end of its lease if it is in flight, else the time of the next attempt

	Failures  uint32 // attempts that have failed
	LastError string // "": there is none, or the event was erased or hidden since
}
