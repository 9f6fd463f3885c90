package flags

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/encoding/times"
)

// Group has the settings of a consumer group.
type Group struct {
	Target
	Filter
	from        string
	unordered   bool
	erasures    bool
	onPark      string
	bypassTypes []string
	noBypass    bool
	maxAttempts uint32
	lease       string
	inFlight    uint32
	retry       string
	rate        string
	concurrency uint32
	hidden      string
	hold        string
}

// AddTarget adds what cannot be changed later.
func (o *Group) AddTarget(f *pflag.FlagSet) {
	o.Target.AddFollowed(f)
	f.StringVar(&o.Stream, "stream", "", "name of the single stream to follow")
	f.StringVar(&o.from, "from", "", "point in time at which the group starts (default: start)")
}

// AddSettings adds the settings that can be changed later.
func (o *Group) AddSettings(f *pflag.FlagSet) {
	o.Filter.Add(f)
	f.BoolVar(&o.unordered, "unordered", false, "deliver a stream's next event without waiting for the previous event to be handled")
	f.BoolVar(&o.erasures, "erasures", false, "also deliver an event of type $erased when events of a followed stream are erased")
	f.StringVar(&o.onPark, "on-park", "stop", "what happens to the delivery of a stream's later events when an event is parked: stop or continue")
	AddList(f, &o.bypassTypes, "bypass-types", "event types, such as a timeout, that are delivered even while their stream waits for a parked event; comma-separated")
	f.BoolVar(&o.noBypass, "no-bypass", false, "let no event type bypass a parked event")
	f.Uint32Var(&o.maxAttempts, "max-attempts", 10, "number of delivery attempts before an event is parked")
	f.StringVar(&o.lease, "lease", "30s", "time that a consumer has to handle an event before it is redelivered to another consumer")
	f.Uint32Var(&o.inFlight, "in-flight", 256, "maximum number of unacknowledged events per consumer")
	f.StringVar(&o.retry, "retry", "1s..5m", "retry backoff as MIN..MAX; the delay starts at MIN and doubles with each attempt, up to MAX")
	f.StringVar(&o.rate, "rate", times.NoRate, "maximum rate of deliveries to all consumers together, such as 5/s, 100/m or 30/10s")
	f.Uint32Var(&o.concurrency, "concurrency", 0, "maximum number of unacknowledged events of all consumers together; 0 is no limit")
	f.StringVar(&o.hidden, "hidden", "deliver", "what happens to events that are deleted, truncated or expired before they are handled: deliver or skip")
	f.StringVar(&o.hold, "hold", "", "how long scavenges leave such events for the group (default: 7d)")
}

// Group makes a group of the flags.
func (o *Group) Group(now time.Time, name string) (g firn.Group, err error) {
	q, err := o.Select(o.Target)
	if err != nil {
		return g, firn.Errorf(firn.ErrInvalid, "%s", strings.Replace(err.Error(), "STREAM,", "--stream S,", 1))
	}
	g = firn.Group{Name: name, Stream: q.Stream, Category: q.Category, All: q.All}
	if g.From, err = times.ParsePoint("--from", o.from, g.Stream != "", now); err != nil {
		return g, err
	}
	err = o.Settings(&g)
	g.Match, g.Types = q.Match, q.Types
	return g, err
}

// Settings puts the flags of AddSettings into a group.
func (o *Group) Settings(g *firn.Group) (err error) {
	g.Types, g.TypePrefixes, g.StreamPrefixes = o.types, o.typePrefixes, o.streamPrefixes
	if g.Match, err = o.tags.Match(); err != nil {
		return err
	}
	g.Unordered, g.Erasures, g.BypassTypes = o.unordered, o.erasures, o.bypassTypes
	if o.noBypass && o.bypassTypes != nil {
		return firn.Errorf(firn.ErrInvalid, "--bypass-types cannot be combined with --no-bypass")
	}
	switch o.onPark {
	case "stop":
		g.OnPark = firn.ParkStops
	case "continue":
		g.OnPark = firn.ParkContinues
	default:
		return firn.Errorf(firn.ErrInvalid, "--on-park %q is not valid; use stop or continue", o.onPark)
	}
	for _, n := range []struct {
		flag string
		is   uint32
	}{{"--max-attempts", o.maxAttempts}, {"--in-flight", o.inFlight}} {
		if n.is == 0 {
			return firn.Errorf(firn.ErrInvalid, "%s must be at least 1, not 0", n.flag)
		}
	}
	g.MaxAttempts, g.InFlight = o.maxAttempts, o.inFlight
	if g.Lease, err = parseSpan("--lease", o.lease); err != nil {
		return err
	}
	if g.Rate, err = times.ParseRate(o.rate); err != nil {
		return firn.Errorf(firn.ErrInvalid, "--rate: %v", err)
	}
	if g.Concurrency, g.SkipHidden = o.concurrency, o.hidden == "skip"; !g.SkipHidden && o.hidden != "deliver" {
		return firn.Errorf(firn.ErrInvalid, "--hidden %q is not valid; use deliver or skip", o.hidden)
	}
	if o.hold != "" {
		if g.Hold, err = parseSpan("--hold", o.hold); err != nil {
			return err
		}
	}
	least, most, both := strings.Cut(o.retry, "..")
	if !both {
		return firn.Errorf(firn.ErrInvalid, "--retry %q is not valid; use a minimum and a maximum delay, such as 1s..5m", o.retry)
	}
	if g.RetryMin, err = parseSpan("--retry", least); err == nil {
		g.RetryMax, err = parseSpan("--retry", most)
	}
	if err == nil && g.RetryMax < g.RetryMin {
		err = firn.Errorf(firn.ErrInvalid, "--retry %s: the maximum delay is less than the minimum", o.retry)
	}
	return err
}

func parseSpan(flag, text string) (time.Duration, error) {
	d, err := times.ParseSpan(text)
	if err != nil {
		return 0, firn.Errorf(firn.ErrInvalid, "%s: %v", flag, err)
	}
	if d < time.Microsecond {
		return 0, firn.Errorf(firn.ErrInvalid, "%s must be greater than 0, not %s", flag, text)
	}
	return d, nil
}

// Change puts the settings that are given in the place of the group's own. It reports whether the group
// selects other events then.
func (o *Group) Change(f *pflag.FlagSet, g, given *firn.Group) (newFilter bool) {
	before := *g
	// A group that was created with --types alone has them in its match.
	onlyTypes := len(g.Match) == 1 && len(g.Match[0].Tags) == 0 && len(g.Match[0].Types) > 0 && len(g.Types)+len(g.TypePrefixes) == 0
	if onlyTypes && !f.Changed("query") && slices.ContainsFunc([]string{"types", "tag", "type-prefix"}, f.Changed) {
		g.Types, g.Match = g.Match[0].Types, nil
	}
	for flag, change := range map[string]func(){
		"types":         func() { g.Types = given.Types },
		"tag":           func() { g.Match = given.Match },
		"query":         func() { g.Match = given.Match },
		"type-prefix":   func() { g.TypePrefixes = given.TypePrefixes },
		"stream-prefix": func() { g.StreamPrefixes = given.StreamPrefixes },
		"unordered":     func() { g.Unordered = given.Unordered },
		"erasures":      func() { g.Erasures = given.Erasures },
		"on-park":       func() { g.OnPark = given.OnPark },
		"bypass-types":  func() { g.BypassTypes = given.BypassTypes },
		"max-attempts":  func() { g.MaxAttempts = given.MaxAttempts },
		"lease":         func() { g.Lease = given.Lease },
		"in-flight":     func() { g.InFlight = given.InFlight },
		"retry":         func() { g.RetryMin, g.RetryMax = given.RetryMin, given.RetryMax },
		"rate":          func() { g.Rate = given.Rate },
		"concurrency":   func() { g.Concurrency = given.Concurrency },
		"hidden":        func() { g.SkipHidden = given.SkipHidden },
	} {
		if f.Changed(flag) {
			change()
		}
	}
	if f.Changed("hold") || given.SkipHidden {
		g.Hold = given.Hold
	}
	if o.noBypass {
		g.BypassTypes = []string{}
	}
	return !group.SameTarget(&before, g)
}
