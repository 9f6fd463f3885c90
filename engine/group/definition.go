package group

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Defaults and limits of a group's settings.
const (
	maxAttemptsDefault = 10
	leaseDefault       = 30 * time.Second
	inFlightDefault    = 256
	retryMinDefault    = time.Second
	retryMaxDefault    = 5 * time.Minute

	holdMax     = 365 * 24 * time.Hour
	inFlightMax = 4096
	delayMax    = 24 * time.Hour
	leaseMin    = 10 * time.Millisecond
	namesMax    = 256 // maximum number of types, and of prefixes
)

// WithDefaults returns the group with defaults for settings that are not set.
func WithDefaults(g firn.Group) firn.Group {
	g.All = g.All || g.Match != nil && g.Stream == "" && g.Category == ""
	orDefault(&g.MaxAttempts, maxAttemptsDefault)
	orDefault(&g.Lease, leaseDefault)
	orDefault(&g.InFlight, inFlightDefault)
	orDefault(&g.RetryMin, retryMinDefault)
	if g.RetryMax == 0 {
		g.RetryMax = max(retryMaxDefault, g.RetryMin)
	}
	if g.Extra != "" { // as KurrentDB's clients expect
		g.SkipHidden, g.Hold = true, 0
	}
	if g.Hold == command.HoldDefault && !g.SkipHidden {
		g.Hold = 0
	}
	return g
}

func orDefault[T comparable](field *T, otherwise T) {
	var zero T
	if *field == zero {
		*field = otherwise
	}
}

// Check returns what is wrong with a group, or nil. Its settings must have
// their defaults.
func Check(g *firn.Group) error {
	bad := func(text string, args ...any) error {
		return firn.Errorf(firn.ErrInvalid, "the group %.128q: %v", g.Name, firn.Errorf(firn.ErrInvalid, text, args...))
	}
	q := query(g)
	q.From = g.From
	if err := q.Check(); err != nil {
		return bad("%v", err)
	}
	switch {
	case max(len(g.Types), len(g.TypePrefixes), len(g.StreamPrefixes), len(g.BypassTypes)) > namesMax:
		return bad("it names more than %d types or prefixes", namesMax)
	case slices.ContainsFunc(g.BypassTypes, func(typ string) bool { return typ == "" || len(typ) > firn.TypeBytesMax }):
		return bad("the bypass types %.64q are not valid; each must be 1 to %d bytes", g.BypassTypes, firn.TypeBytesMax)
	case g.OnPark > firn.ParkContinues:
		return bad("%d is not a valid on-park action; use %d to stop the stream or %d to continue", g.OnPark, firn.ParkStops, firn.ParkContinues)
	case g.Strategy > firn.InTurn, g.Strategy != firn.Balanced && !g.Unordered:
		return bad("%d is not a valid strategy; use 0 to %d for an unordered group, and 0 for an ordered one", g.Strategy, firn.InTurn)
	case g.Lease < leaseMin || g.Lease > delayMax:
		return bad("a lease of %v is out of range; use %v to %v", g.Lease, leaseMin, delayMax)
	case g.InFlight > inFlightMax:
		return bad("%d deliveries in flight per consumer is too many; the limit is %d", g.InFlight, inFlightMax)
	case g.RetryMin < 0 || g.RetryMin > g.RetryMax || g.RetryMax > delayMax:
		return bad("retry delays from %v to %v are not valid; the minimum must be between 0 and the maximum, and the maximum at most %v", g.RetryMin, g.RetryMax, delayMax)
	case g.Rate != firn.Rate{} && (g.Rate.Events == 0 || g.Rate.Per < time.Millisecond || g.Rate.Per > delayMax):
		return bad("a rate of %d events in %v is out of range; use at least 1 event, in a period of 1ms to 1d", g.Rate.Events, g.Rate.Per)
	case g.Hold < 0 || g.Hold > holdMax:
		return bad("a hold of %v is out of range; use a positive duration of at most 365d", g.Hold)
	case g.Hold > 0 && g.SkipHidden:
		return bad("it skips hidden events, so it cannot hold them; leave out hold, or set hidden to deliver")
	}
	for _, typ := range g.BypassTypes {
		if !maySelectType(&q, typ) {
			return bad("its filter does not select the bypass type %q, so that would never be delivered; add the type to the filter, or remove it from the bypass types", typ)
		}
	}
	return nil
}

func maySelectType(q *firn.Query, typ string) bool {
	matches := q.Match == nil
	for _, item := range q.Match {
		matches = matches || len(item.Types) == 0 || slices.Contains(item.Types, typ)
	}
	return matches && q.WantsType(typ)
}

// SameTarget reports whether two groups select the same events.
func SameTarget(a, b *firn.Group) bool {
	return a.Stream == b.Stream && a.Category == b.Category && a.All == b.All && slices.Equal(a.Types, b.Types) &&
		slices.Equal(a.TypePrefixes, b.TypePrefixes) && slices.Equal(a.StreamPrefixes, b.StreamPrefixes) && a.Match.Equal(b.Match)
}

// SameSelection is like [SameTarget], and also compares whether the groups deliver erasures.
func SameSelection(a, b *firn.Group) bool { return SameTarget(a, b) && a.Erasures == b.Erasures }

// FollowsStream reports whether a group may get events of a stream, or the records of its erasures.
func FollowsStream(g *firn.Group, stream string) bool {
	if erased, ok := erasedStream(g, stream); ok {
		stream = erased
	}
	switch {
	case g.Stream != "":
		return stream == g.Stream
	case g.Category != "" && g.Category != firn.Category(stream):
		return false
	}
	return len(g.StreamPrefixes) == 0 || slices.ContainsFunc(g.StreamPrefixes, func(prefix string) bool { return strings.HasPrefix(stream, prefix) })
}

// query returns the query for the events that a group selects.
func query(g *firn.Group) firn.Query {
	return firn.Query{
		Stream: g.Stream, Category: g.Category, All: g.All,
		Types: g.Types, TypePrefixes: g.TypePrefixes, StreamPrefixes: g.StreamPrefixes, Match: g.Match,
	}
}

// definition is the stored form of a group's definition.
type definition struct {
	Stream         string        `json:"stream,omitempty"`
	Category       string        `json:"category,omitempty"`
	All            bool          `json:"all,omitempty"`
	Types          []string      `json:"types,omitempty"`
	TypePrefixes   []string      `json:"type_prefixes,omitempty"`
	StreamPrefixes []string      `json:"stream_prefixes,omitempty"`
	After          firn.Position `json:"after"` // the position after which it begins
	Unordered      bool          `json:"unordered,omitempty"`
	OnPark         string        `json:"on_park"`
	MaxAttempts    uint32        `json:"max_attempts"`
	Lease          int64         `json:"lease_us"`
	InFlight       uint32        `json:"in_flight"`
	RetryMin       int64         `json:"retry_min_us"`
	RetryMax       int64         `json:"retry_max_us"`
	Extra          string        `json:"extra,omitempty"`
	Strategy       string        `json:"strategy,omitempty"`
	Match          firn.Match    `json:"match,omitempty"`
	Erasures       bool          `json:"erasures,omitempty"`
	Paused         bool          `json:"paused,omitempty"`
	BypassTypes    []string      `json:"bypass_types,omitempty"`
	RateEvents     uint32        `json:"rate_events,omitempty"`
	RatePer        int64         `json:"rate_per_us,omitempty"`
	Concurrency    uint32        `json:"concurrency,omitempty"`
	SkipHidden     bool          `json:"skip_hidden,omitempty"`
	Hold           int64         `json:"hold_us,omitempty"`
	Lost           string        `json:"lost,omitempty"`
}

var onPark = []string{firn.ParkStops: "stop", firn.ParkContinues: "continue"}

var strategies = []string{firn.Balanced: "", firn.ToSingle: "single", firn.PinnedByStream: "stream", firn.PinnedByCorrelation: "correlation", firn.InTurn: "turn"}

// Encode returns the body of a group's definition. The caller has applied the
// defaults and checked the group. after is the position for the group's From.
func Encode(g *firn.Group, after firn.Position) []byte {
	body, err := json.Marshal(definition{
		g.Stream, g.Category, g.All, g.Types, g.TypePrefixes, g.StreamPrefixes, after, g.Unordered, onPark[g.OnPark],
		g.MaxAttempts, g.Lease.Microseconds(), g.InFlight, g.RetryMin.Microseconds(), g.RetryMax.Microseconds(), g.Extra, strategies[g.Strategy], g.Match, g.Erasures, g.Paused,
		g.BypassTypes, g.Rate.Events, g.Rate.Per.Microseconds(), g.Concurrency, g.SkipHidden && g.Extra == "", g.Hold.Microseconds(), g.Lost,
	})
	if err != nil {
		panic(err) // strings and numbers
	}
	return body
}

// Decode returns the group of a definition, and the position after which it
// begins. The group's From is set accordingly.
func Decode(name string, body []byte) (g firn.Group, after firn.Position, err error) {
	var d definition
	if err := json.Unmarshal(body, &d); err != nil {
		return g, 0, firn.Errorf(firn.ErrDamaged, "the definition of the group %s: %v", name, err)
	}
	g = WithDefaults(firn.Group{
		Name: name, Stream: d.Stream, Category: d.Category, All: d.All,
		Types: d.Types, TypePrefixes: d.TypePrefixes, StreamPrefixes: d.StreamPrefixes, Match: d.Match, Erasures: d.Erasures, Paused: d.Paused,
		From: firn.PositionPoint(d.After + 1), Unordered: d.Unordered, OnPark: firn.OnPark(max(0, slices.Index(onPark, d.OnPark))),
		MaxAttempts: d.MaxAttempts, InFlight: d.InFlight, Extra: d.Extra, Strategy: firn.Strategy(max(0, slices.Index(strategies, d.Strategy))),
		Lease: micros(d.Lease), RetryMin: micros(d.RetryMin), RetryMax: micros(d.RetryMax), BypassTypes: d.BypassTypes,
		Rate: firn.Rate{Events: d.RateEvents, Per: micros(d.RatePer)}, Concurrency: d.Concurrency, SkipHidden: d.SkipHidden, Hold: micros(d.Hold), Lost: d.Lost,
	})
	return g, d.After, nil
}

// WithPaused returns the body of a group's definition, paused or resumed. Resuming accepts its losses.
func WithPaused(name string, body []byte, paused bool) ([]byte, error) {
	g, after, err := Decode(name, body)
	if err != nil {
		return nil, err
	}
	if g.Paused = paused; !paused {
		g.Lost = ""
	}
	return Encode(&g, after), nil
}

func micros(n int64) time.Duration { return time.Duration(n) * time.Microsecond }
