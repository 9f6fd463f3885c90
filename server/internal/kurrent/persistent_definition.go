package kurrent

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
)

// The limits of a group's settings.
const (
	leaseMin    = 10 * time.Millisecond
	leaseMax    = 24 * time.Hour
	inFlightMax = 4096
)

const startAtEnd = -1

var strategies = map[string]firn.Strategy{
	"RoundRobin": firn.InTurn, "DispatchToSingle": firn.ToSingle,
	"Pinned": firn.PinnedByStream, "PinnedByCorrelation": firn.PinnedByCorrelation,
}

// subscriptionID names a persistent subscription.
type subscriptionID struct {
	Stream string `json:"stream"` // or $all
	Group  string `json:"group"`
}

type subscriptionOptions interface {
	GetStreamIdentifier() *pb.StreamIdentifier
	GetAll() *pb.Empty
	GetGroupName() string
}

func subscriptionOf(o subscriptionOptions) subscriptionID {
	if o.GetAll() != nil {
		return subscriptionID{allName, o.GetGroupName()}
	}
	return subscriptionID{string(o.GetStreamIdentifier().GetStreamName()), o.GetGroupName()}
}

var notInGroupNames = regexp.MustCompile(`[^A-Za-z0-9_-]`)

// groupName returns the name of the consumer group: readable, within the rules for such
// names, and distinct by its hash. Stored groups are found by it, so it must not change.
func (id subscriptionID) groupName() string {
	readable := func(name string) string { return notInGroupNames.ReplaceAllString(fmt.Sprintf("%.48s", name), "_") }
	sum := sha256.Sum256([]byte(id.Stream + "\x00" + id.Group))
	return fmt.Sprintf("%s.%s.%x", readable(id.Group), readable(id.Stream), sum[:8])
}

// definition is a persistent subscription as its client has defined it. It is stored
// as the group's Extra.
type definition struct {
	subscriptionID
	Start int64 `json:"start"` // a revision, a position as it is shown, or startAtEnd

	// The door skips what the group delivers and these two exclude.
	Filter filterOptions `json:"filter,omitzero"`
	Floor  firn.Revision `json:"floor,omitempty"` // the first revision

	ResolveLinks   bool   `json:"resolve_links"`
	Strategy       string `json:"strategy"`
	TimeoutMillis  int32  `json:"timeout_ms"` // 0: none
	MaxRetries     int32  `json:"max_retries"`
	MaxSubscribers int32  `json:"max_subscribers"` // 0: no limit

	// These tune KurrentDB. They are only given back.
	ExtraStatistics       bool  `json:"extra_statistics"`
	CheckpointAfterMillis int32 `json:"checkpoint_after_ms"`
	CheckpointMin         int32 `json:"checkpoint_min"`
	CheckpointMax         int32 `json:"checkpoint_max"`
	LiveBuffer            int32 `json:"live_buffer"`
	HistoryBuffer         int32 `json:"history_buffer"`
	ReadBatch             int32 `json:"read_batch"`
}

func parseDefinition(o *persistentpb.CreateReq_Options) (definition, error) {
	s := o.GetSettings()
	if s == nil {
		return definition{}, invalid("the subscription's settings are required")
	}
	def := definition{
		subscriptionID: subscriptionID{allName, o.GroupName}, Filter: parseFilter(o.All.GetFilter()),
		ResolveLinks: s.ResolveLinks, Strategy: cmp.Or(s.ConsumerStrategy, s.NamedConsumerStrategy.String()),
		TimeoutMillis: millis(s.GetMessageTimeoutMs(), s.GetMessageTimeoutTicks()),
		MaxRetries:    s.MaxRetryCount, MaxSubscribers: s.MaxSubscriberCount,

		ExtraStatistics: s.ExtraStatistics, CheckpointAfterMillis: millis(s.GetCheckpointAfterMs(), s.GetCheckpointAfterTicks()),
		CheckpointMin: s.MinCheckpointCount, CheckpointMax: s.MaxCheckpointCount,
		LiveBuffer: s.LiveBufferSize, HistoryBuffer: s.HistoryBufferSize, ReadBatch: s.ReadBatchSize,
	}
	stream := o.Stream
	if o.All == nil {
		stream = cmp.Or(stream, &pb.StreamOptions{Revision: &s.Revision})
		def.Stream = string(cmp.Or(stream.StreamIdentifier, o.StreamIdentifier).GetStreamName())
	}
	if def.Start = int64(startOf(stream, o.All.GetPosition(), o.All.GetEnd())); def.Start == kurrentdb.End {
		def.Start = startAtEnd
	}
	if def.Group == "" || len(def.Group) > firn.StreamNameBytesMax {
		return def, invalid("the group name is %d bytes; it must be 1 to %d", len(def.Group), firn.StreamNameBytesMax)
	}
	if _, known := strategies[def.Strategy]; !known {
		return def, invalid("the consumer strategy %.40q is not supported; use RoundRobin, DispatchToSingle, Pinned or PinnedByCorrelation", def.Strategy)
	}
	return def, nil
}

// millis returns a duration that was given in one of two units.
func millis(ms int32, ticks int64) int32 {
	return cmp.Or(ms, int32(min(max(ticks, 0)/int64(time.Millisecond/kurrentdb.Tick), math.MaxInt32)))
}

// definitionOf returns false for a group that was not created through this door.
func definitionOf(g *firn.Group) (def definition, ok bool) {
	ok = json.Unmarshal([]byte(g.Extra), &def) == nil && def.groupName() == g.Name
	return def, ok
}

// FollowsAll reports whether a group is a persistent subscription to $all.
func FollowsAll(g *firn.Group) bool {
	def, ok := definitionOf(g)
	return ok && def.Stream == allName
}

func (def *definition) source() (source, error) {
	if def.Stream == allName {
		return allSource(def.Filter, false)
	}
	if isParked(def.Stream) {
		return source{}, errParkedFollowed
	}
	return streamSource(def.Stream)
}

// configure makes a group behave like a persistent subscription, which has several
// events of a stream in flight, retries at once, and continues after a parked event.
func (def *definition) configure(g *firn.Group) {
	g.Unordered, g.OnPark, g.Strategy, g.InFlight = true, firn.ParkContinues, strategies[def.Strategy], inFlightMax
	g.MaxAttempts, g.RetryMin, g.RetryMax = uint32(max(def.MaxRetries, 0))+1, time.Microsecond, time.Microsecond
	if g.Lease = leaseMax; def.TimeoutMillis > 0 {
		g.Lease = min(max(time.Duration(def.TimeoutMillis)*time.Millisecond, leaseMin), leaseMax)
	}
	extra, _ := json.Marshal(def) // cannot fail: strings and numbers
	g.Extra = string(extra)
}
