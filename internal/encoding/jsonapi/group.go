package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Group defines a consumer group.
type Group struct {
	Name string `json:"name"`
	// A group follows exactly one of `stream`, `category` and `all`; `query` alone implies `all`
	Stream         string   `json:"stream,omitzero"`
	Category       string   `json:"category,omitzero"`
	All            bool     `json:"all,omitzero"`
	Types          []string `json:"types,omitzero"`
	TypePrefixes   []string `json:"type_prefixes,omitzero"`
	StreamPrefixes []string `json:"stream_prefixes,omitzero"`
	Query          Query    `json:"query,omitzero"`
	From           string   `json:"from,omitzero"` // The point in time of the first event to deliver. The default is `start`
	DeliverySettings
}

// GroupSettings is the body of PATCH /v1/groups/{name}. What it leaves out stays, and an empty list ends
// that part of the filter.
type GroupSettings struct {
	// This field, `type_prefixes` and `stream_prefixes` each replace one part of the filter. An empty array removes that part
	Types          *[]string `json:"types,omitzero"`
	TypePrefixes   *[]string `json:"type_prefixes,omitzero"`
	StreamPrefixes *[]string `json:"stream_prefixes,omitzero"`
	Query          Query     `json:"query,omitzero"`
	DeliverySettings
}

// DeliverySettings say how a group delivers its events.
type DeliverySettings struct {
	// Deliver a stream's next event only after the previous event is settled. The default is true
	Ordered     *bool         `json:"ordered,omitzero"`
	OnPark      string        `json:"on_park,omitzero" openapi:"$ref: OnPark"`
	MaxAttempts uint32        `json:"max_attempts,omitzero"` // How many times an event is delivered before it is parked. The default is 10
	Lease       time.Duration `json:"lease,omitzero"`
	InFlightMax uint32        `json:"in_flight_max,omitzero"` // The maximum number of deliveries that one request can take. The default is 256
	RetryMin    time.Duration `json:"retry_min,omitzero"`
	RetryMax    time.Duration `json:"retry_max,omitzero"`
	// Also deliver the `$erased` events of the streams that the group follows. The default is false
	Erasures    *bool     `json:"erasures,omitzero"`
	BypassTypes *[]string `json:"bypass_types,omitzero"` // Types that are delivered even while their stream waits for a parked event
	// The most deliveries to all consumers together in any period, such as `5/s` or `30/10s`. The default is `none`
	Rate string `json:"rate,omitzero"`
	// The most unsettled deliveries of all consumers together. The default is 0, which is no limit
	Concurrency *uint32 `json:"concurrency,omitzero"`
	// `deliver` (the default) or `skip` the events that are deleted, truncated or expired before they are handled
	Hidden string        `json:"hidden,omitzero"`
	Hold   time.Duration `json:"hold,omitzero"` // How long scavenges leave those events for the group. The default is `7d`
}

// GroupList answers GET /v1/groups.
type GroupList struct {
	Groups []GroupInfo `json:"groups"`
}

// GroupInfo is a group with its progress. The fields without a comment replace those of
// [firn.GroupInfo] only to keep the order of the members.
type GroupInfo struct {
	Group Group `json:"group"`
	firn.GroupInfo
	MayConsume       bool          `json:"may_consume"` // The caller may take deliveries, replay, drop and rewind
	Hidden           uint64        `json:"hidden"`
	Paused           bool          `json:"paused,omitempty"` // The group delivers nothing until it is resumed
	Checkpoint       firn.Position `json:"checkpoint,omitempty"`
	WaitingEvents    uint64        `json:"waiting_events" openapi:"required: false"`
	WaitingEstimated bool          `json:"waiting_estimated,omitempty"`
	// The caller has `define`, but may neither read nor consume the group's streams. All positions, counts and rates are then
	// 0, and mean nothing
	ProgressHidden bool `json:"progress_hidden,omitempty"`
	// The events that a scavenge has removed before the group settled them. It delivers nothing until it is resumed
	Lost string `json:"lost,omitempty"`
	Plan string `json:"plan,omitzero"` // For a request to resume the group. Lists do not have it
}

// ConsumerList answers GET /v1/groups/{name}/consumers.
type ConsumerList struct {
	Consumers []Consumer `json:"consumers"`
}

// Consumer is a consumer of a group. The HTTP requests of one user from one host count as one.
//
// The HTTP requests of one user from one host count as one consumer, and so does a connection.
type Consumer struct {
	Protocol string    `json:"protocol"`         // `tcp`, `http`, `kurrentdb` or `embedded`
	User     string    `json:"user,omitzero"`    // Shown to operators, and to that user
	Address  string    `json:"address,omitzero"` // Shown to operators, and to that user
	Since    time.Time `json:"since"`
	InFlight uint64    `json:"in_flight"`
	Silent   bool      `json:"silent"` // It has let a lease expire, and has not answered since
}

// ParkedPage answers GET /v1/groups/{name}/parked.
type ParkedPage struct {
	Parked []firn.ParkedEvent `json:"parked"`
	Next   firn.Position      `json:"next"` // Send it as `after` for the next page
	More   bool               `json:"more"`
}

// ParkedSelection says which parked events to replay or drop.
type ParkedSelection struct {
	Stream   string        `json:"stream,omitzero"` // Give exactly one of `stream`, `id`, `position` and `all`
	ID       firn.ID       `json:"id,omitzero"`
	All      bool          `json:"all,omitzero"`
	DryRun   bool          `json:"dry_run,omitzero"` // Only count the events
	Position firn.Position `json:"position,omitzero"`
	Planned
}

// Planned ties a change to its dry run.
type Planned struct {
	// A dry run returns this. If a change has it, the change fails with `conflict` unless its object, that object's version and the
	// kind of effect are the same as in the dry run. Counts may differ
	Plan string `json:"plan,omitzero"`
}

// Unparked counts the parked events that were replayed or dropped. With a `plan`, events that were parked after the dry run stay.
type Unparked struct {
	Count uint64 `json:"count"`
	Planned
}

// Count answers a request about several deliveries or schedules.
type Count struct {
	Count uint64 `json:"count"`
}

// RewindRequest is the body of POST /v1/groups/{name}/rewind.
type RewindRequest struct {
	To     string `json:"to"`               // The group continues after this position or timestamp, or at `start` or `end`
	DryRun bool   `json:"dry_run,omitzero"` // Only report what would be redelivered
	Planned
}

// Rewound is the effect of a rewind.
type Rewound struct {
	firn.Rewound
	Planned
}

// Waited answers GET /v1/groups/{name}/wait.
type Waited struct {
	Position firn.Position `json:"position"`
	Parked   uint64        `json:"parked"` // The number of parked events up to the position
}
