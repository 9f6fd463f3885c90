package deploy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/sleep"
)

var onPark = []string{firn.ParkStops: "stop", firn.ParkContinues: "continue"}

// parseGroup reads the keys that a group has over HTTP.
func (i *Item) parseGroup(d *Document, complete func(firn.Group) (firn.Group, error)) {
	d.Allow("a group", "group", "stream", "category", "all", "types", "type_prefixes", "stream_prefixes", "query", "from",
		"ordered", "on_park", "max_attempts", "lease", "in_flight_max", "retry_min", "retry_max", "erasures", "bypass_types",
		"rate", "concurrency", "hidden", "hold")
	g := firn.Group{
		Name: i.Name, Stream: d.textOf("stream"), Category: d.textOf("category"), All: d.isTrue("all"),
		Types: d.listOf("types"), TypePrefixes: d.listOf("type_prefixes"), StreamPrefixes: d.listOf("stream_prefixes"),
		Unordered: d.Get("ordered") != nil && !d.isTrue("ordered"), Erasures: d.isTrue("erasures"),
		MaxAttempts: uint32(d.countOf("max_attempts", 32)), InFlight: uint32(d.countOf("in_flight_max", 32)),
		Lease: d.spanOf("lease"), RetryMin: d.spanOf("retry_min"), RetryMax: d.spanOf("retry_max"),
		Match: parseQuery(d), BypassTypes: d.listOf("bypass_types"),
		Concurrency: uint32(d.countOf("concurrency", 32)), SkipHidden: d.textOf("hidden") == "skip", Hold: d.spanOf("hold"),
	}
	for _, key := range []string{"types", "type_prefixes", "stream_prefixes"} {
		if n := d.Get(key); n != nil && n.Tag == "!!seq" && len(n.Content) == 0 {
			d.Fault(n, "%s is empty; remove it to select all events", key)
		}
	}
	var err error
	if n := d.Get("on_park"); n != nil && !slices.Contains(onPark, n.Value) {
		d.Fault(n, "on_park must be stop or continue, not %s", strictyaml.Words(n))
	} else if n != nil {
		g.OnPark = firn.OnPark(slices.Index(onPark, n.Value))
	}
	if n := d.Get("hidden"); n != nil && n.Value != "deliver" && !g.SkipHidden {
		d.Fault(n, "hidden must be deliver or skip, not %s", strictyaml.Words(n))
	}
	if n := d.Get("rate"); n != nil {
		if g.Rate, err = times.ParseRate(n.Value); err != nil {
			d.Fault(n, "%v", err)
		}
	}
	if g.From, err = times.ParsePoint("from", d.textOf("from"), g.Stream != "", time.Now()); err != nil {
		d.Fault(d.Get("from"), "%v", err)
	}
	if g.Stream == "" && g.Category == "" && !g.All && d.Get("query") == nil {
		d.Fault(d.Root, "the group selects no events; set stream, category, query, or all: true")
	}
	if d.Count() > 0 {
		return
	}
	if i.group, err = complete(g); err != nil {
		d.Fault(d.Root, "%v", err)
	}
	i.Text = groupText(&i.group)
}

// withClockAhead returns a file's item for a store whose test clock is ahead, from which "from: 1d" counts.
func withClockAhead(i *Item, ahead time.Duration) *Item {
	if ahead == 0 || i.group.From.Kind() != firn.PointMoment {
		return i
	}
	shifted := *i
	shifted.group.From, _ = times.ParsePoint("from", i.document.textOf("from"), i.group.Stream != "", time.Now().Add(ahead)) // it was valid when loaded
	return &shifted
}

func parseQuery(d *Document) firn.Match {
	n := d.Get("query")
	if n == nil {
		return nil
	}
	const depth = 8
	text, ok := d.JSON(n, depth)
	if !ok {
		return nil
	}
	match, err := tagjson.ParseQuery(text)
	if err != nil {
		d.Fault(n, "%v", err)
	}
	return match
}

// groupText leaves out where the group began, which counts only when it is created.
func groupText(g *firn.Group) []byte {
	var w yamlWriter
	w.text("group", g.Name)
	w.WriteString(filterText(g))
	w.value("ordered", !g.Unordered)
	w.text("on_park", onPark[g.OnPark])
	w.value("max_attempts", g.MaxAttempts)
	w.value("lease", times.FormatSpan(g.Lease))
	w.value("in_flight_max", g.InFlight)
	w.value("retry_min", times.FormatSpan(g.RetryMin))
	w.value("retry_max", times.FormatSpan(g.RetryMax))
	w.value("erasures", g.Erasures)
	w.list("bypass_types", g.BypassTypes)
	if g.Rate.Events > 0 {
		w.value("rate", times.FormatRate(g.Rate))
	}
	if g.Concurrency > 0 {
		w.value("concurrency", g.Concurrency)
	}
	if g.SkipHidden {
		w.value("hidden", "skip")
	} else if g.Hold > 0 {
		w.value("hold", times.FormatSpan(g.Hold))
	}
	return w.Bytes()
}

func filterText(g *firn.Group) string {
	var w yamlWriter
	w.text("stream", g.Stream)
	w.text("category", g.Category)
	if g.All {
		w.value("all", true)
	}
	w.list("types", g.Types)
	w.list("type_prefixes", g.TypePrefixes)
	w.list("stream_prefixes", g.StreamPrefixes)
	if g.Match != nil {
		w.value("query", string(tagjson.Query(g.Match)))
	}
	return w.String()
}

// storedSettings returns the fields of a version of a group, except whether it is paused or stopped.
func storedSettings(source []byte) (fields map[string]any) {
	_ = json.Unmarshal(source, &fields) // one that deleted the group has none
	delete(fields, "paused")
	delete(fields, "lost")
	return fields
}

// checkGroup says what a change means for the group's consumers.
func (p *Plan) checkGroup(ctx context.Context, store Store, c *Change) error {
	keepsFilter := c.Action != Create && c.Action != Delete && filterText(&c.group) == filterText(&c.before.group)
	switch {
	case c.Action == Create && (c.group.From.IsZero() || c.group.From.Kind() == firn.PointStart):
		if p.state.head > 0 && mayHaveBacklog(ctx, store, &c.group) {
			const text = "it begins with the first stored event; with from: end it gets only new ones"
			p.Findings = append(p.Findings, dryrun.Finding{Kind: dryrun.Progress, Subject: c.String(), Text: text})
		}
		return nil
	case c.Action == Create, keepsFilter && !holdsLess(&c.group, &c.before.group):
		return nil
	}
	f := dryrun.Finding{Kind: dryrun.Progress, Subject: c.String(), Harmful: true}
	info, err := ExactGroupInfo(ctx, store, c.Name)
	next := withOldTypes(c.group, renames(p.after))
	isHidden := errors.Is(err, firn.ErrNotFound) // from a user who may only define
	switch {
	case err != nil && !isHidden:
		return err
	case c.Action == Delete && isHidden:
		f.Text = "its progress is permanently deleted"
	case c.Action == Delete:
		f, next = deletedGroup(&info), nil
		f.Harmful = f.Total > 0 // else only what was asked for is lost
	case isHidden && (!includes(next, &c.before.group) || holdsLess(next, &c.before.group)):
		f.Kind, f.Text = dryrun.Unchecked, "the change may drop unhandled events, and this user may not see whether there are any"
	default:
		info.Group = c.before.group
		f = FilterEffect(&info, next)
	}
	if !keepsFilter || f.Harmful {
		p.Findings = append(p.Findings, f)
	}
	p.Findings = append(p.Findings, heldLoss(&info, next, time.Now().Add(p.options.ClockAhead))...)
	if c.Action != Delete && !includesStreams(&c.before.group, &c.group) {
		p.note("the %s follows additional streams; consumers need the consume permission on all of them", c.Item)
	}
	return nil
}

// mayHaveBacklog reports true also if it cannot tell quickly.
func mayHaveBacklog(ctx context.Context, store Store, g *firn.Group) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	n, err := countBacklog(ctx, store, g, firn.Point{}, 1)
	return n > 0 || err != nil
}

func deletedGroup(info *firn.GroupInfo) dryrun.Finding {
	return dryrun.Finding{
		Kind: dryrun.Progress, Subject: "group " + info.Group.Name, Harmful: true,
		Total: info.Lag + info.WaitingEvents + info.Parked, Text: "its progress is permanently deleted, with " + backlog(info),
	}
}

func holdsLess(g, old *firn.Group) bool { return command.HoldOf(g) < command.HoldOf(old) }

// heldLoss returns a finding if a group gives up events that it holds. next is nil if the group is deleted.
func heldLoss(info *firn.GroupInfo, next *firn.Group, now time.Time) []dryrun.Finding {
	if info.Held == nil {
		return nil
	}
	endsEarly := next == nil || next.SkipHidden || holdsLess(next, &info.Group) && info.Held.Since.Add(command.HoldOf(next)).Before(now)
	if !endsEarly && includes(next, &info.Group) {
		return nil
	}
	return []dryrun.Finding{lostHidden(info.Group.Name, info.Held.Events, false)}
}

func lostHidden(name string, events uint64, sampled bool) dryrun.Finding {
	text := "it loses up to " + dryrun.Count(events, "hidden event") + " that it has yet to handle"
	return dryrun.Finding{Kind: dryrun.Progress, Subject: "group " + name, Harmful: true, Changed: events, Sampled: sampled, Text: text}
}

// FilterEffect says what another filter means for a group's events.
func FilterEffect(info *firn.GroupInfo, next *firn.Group) dryrun.Finding {
	f := dryrun.Finding{Kind: dryrun.Progress, Subject: "group " + next.Name, Total: info.Lag + info.WaitingEvents + info.Parked}
	start := FilterStart(info, next)
	switch f.Harmful = f.Total > 0 && !includes(next, &info.Group); {
	case f.Harmful:
		f.Text = "it has " + backlog(info) + "; those that the new filter does not select are never delivered"
	case start != "" && isBehind(info):
		f.Text = "it keeps its progress, but has not caught up"
	default:
		f.Text = "it keeps its progress, and does not go back for events that only the new filter selects"
	}
	if start != "" && isBehind(info) {
		f.Text += "; " + start
	}
	return f
}

// nearHead is how many positions a group reads in a moment.
const nearHead = 1000

// isBehind reports whether a wider filter may select stored events. A group without a lag may still be
// reading through events that its filter does not select.
func isBehind(info *firn.GroupInfo) bool {
	stays := info.Group.Paused && info.Passed < info.Head
	return info.Lag+info.Waiting > 0 || stays || info.Passed+nearHead <= info.Head
}

// FilterStart says which stored events a wider filter adds to a group's work. It returns "" if the
// filter selects nothing new.
func FilterStart(info *firn.GroupInfo, next *firn.Group) string {
	if includes(&info.Group, next) {
		return ""
	}
	start := max(info.Passed, info.Checkpoint)
	text := fmt.Sprintf("the new filter starts after position %d", start)
	if !isBehind(info) {
		return text + "; to deliver earlier events, use firn group rewind"
	}
	if start < info.Head {
		text += fmt.Sprintf(", so it also selects among the stored events up to position %d", info.Head)
	}
	if !info.Group.Unordered && info.Waiting+info.Retrying > 0 {
		text += "; in a stream that waits for a parked or retried event, it starts after that event"
	}
	return text
}

func backlog(info *firn.GroupInfo) string {
	text := fmt.Sprintf("%s and %d parked", dryrun.Count(info.Lag+info.WaitingEvents, "unhandled event"), info.Parked)
	if !info.LagExact || info.WaitingEstimated {
		return "about " + text
	}
	return text
}

// ExactGroupInfo gives a group a moment to read up to the head. Until then its lag is an estimate.
func ExactGroupInfo(ctx context.Context, store Store, name string) (firn.GroupInfo, error) {
	const attempts, pause = 20, 25 * time.Millisecond
	for attempt := 1; ; attempt++ {
		info, err := store.GroupInfo(ctx, name)
		mayBecomeExact := !info.LagExact && !info.Group.Paused && info.Lag < nearHead
		if err != nil || !mayBecomeExact || attempt == attempts {
			return info, err
		}
		if err := sleep.For(ctx, pause); err != nil {
			return info, err
		}
	}
}

// includes reports whether a group surely selects every event that another does.
func includes(g, other *firn.Group) bool {
	types := len(g.Types)+len(g.TypePrefixes) == 0
	if !types && len(other.Types)+len(other.TypePrefixes) > 0 {
		q := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes}
		types = allBeginWith(other.TypePrefixes, g.TypePrefixes) && !slices.ContainsFunc(other.Types, func(typ string) bool { return !q.WantsType(typ) })
	}
	return includesStreams(g, other) && types && (g.Match == nil || g.Match.Equal(other.Match))
}

func includesStreams(g, other *firn.Group) bool {
	target := g.All || g.Stream == other.Stream && g.Category == other.Category
	return target && (len(g.StreamPrefixes) == 0 || len(other.StreamPrefixes) > 0 && allBeginWith(other.StreamPrefixes, g.StreamPrefixes))
}

func allBeginWith(names, prefixes []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		return !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	})
}
