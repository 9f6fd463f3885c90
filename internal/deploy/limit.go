package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/times"
)

func checkLimitName(d *Document, n *strictyaml.Node) {
	if strings.Contains(n.Value, "-") {
		d.Fault(n, "%q is not a valid category; use one such as %s, or use firn limit for a single stream", strictyaml.Clip(n.Value), firn.Category(n.Value))
	} else if err := firn.CheckCategory(n.Value); err != nil {
		d.Fault(n, "%v", err)
	} else if firn.IsSystem(n.Value) {
		d.Fault(n, "the category %q is reserved for system streams", strictyaml.Clip(n.Value))
	}
}

func (i *Item) parseLimit(d *Document) {
	d.Allow("a limit", "limit", "max_age", "max_count")
	if age := d.Get("max_age"); age != nil {
		if err := times.CheckRetention(age.Value); err != nil {
			d.Fault(age, "max_age: %v", err)
		}
	}
	i.limits = firn.Limits{Category: i.Name, MaxAge: d.spanOf("max_age"), MaxCount: d.countOf("max_count", 63)}
	if i.Text = limitText(i.limits); i.Text == nil && d.Count() == 0 {
		d.Fault(d.Root, "the limit requires max_age or max_count; to remove it, use absent: true")
	}
}

// limitText returns nil if nothing is limited.
func limitText(l firn.Limits) []byte {
	if l.MaxAge == 0 && l.MaxCount == 0 {
		return nil
	}
	var w yamlWriter
	w.text("limit", l.Category)
	if l.MaxAge > 0 {
		w.value("max_age", formatAge(l.MaxAge))
	}
	if l.MaxCount > 0 {
		w.value("max_count", l.MaxCount)
	}
	return w.Bytes()
}

// readLimits returns those of all categories that have any.
func readLimits(ctx context.Context, store Store) (all []*Item, _ error) {
	latest := map[string]firn.Limits{}
	for e, err := range store.Read(ctx, firn.Query{Stream: firn.CategoriesStream, Raw: true}) {
		if errors.Is(err, firn.ErrNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}
		_, life, _ := firn.LifeOf(&e)
		if l, ok := life.(firn.Limits); ok {
			latest[l.Category] = l
		}
	}
	for category, l := range latest {
		if text := limitText(l); text != nil {
			all = append(all, &Item{Kind: Limit, Name: category, Text: text, limits: l})
		}
	}
	return all, nil
}

func isTighter[T time.Duration | uint64](next, before T) bool {
	return next > 0 && (before == 0 || next < before)
}

// tightens reports whether next may hide events that before keeps.
func tightens(next, before firn.Limits) bool {
	return isTighter(next.MaxAge, before.MaxAge) || isTighter(next.MaxCount, before.MaxCount)
}

func limitsOf(s *firn.StreamInfo) firn.Limits {
	return firn.Limits{MaxAge: s.MaxAge, MaxCount: s.MaxCount}
}

// inherit completes a stream's limits with those of its category.
func inherit(own, category firn.Limits) firn.Limits {
	return firn.Limits{MaxAge: cmp.Or(own.MaxAge, category.MaxAge), MaxCount: cmp.Or(own.MaxCount, category.MaxCount)}
}

// exceeds reports which limits would hide visible events of a stream.
func exceeds(s *firn.StreamInfo, l firn.Limits, now time.Time) (tooMany, tooOld bool) {
	return l.MaxCount > 0 && s.Events > l.MaxCount, l.MaxAge > 0 && s.Events > 0 && now.Sub(s.FirstTime) > l.MaxAge
}

// checkLimit finds the streams that lose events. A scavenge removes these for good, so it takes no sample.
func (p *Plan) checkLimit(ctx context.Context, store Store, c *Change) error {
	next, before := c.limits, firn.Limits{}
	if c.before != nil {
		before = c.before.limits
	}
	if tightens(before, next) {
		p.note("%s: expired events that are not yet scavenged may come back, also into states and views", c)
	}
	if !tightens(next, before) {
		return nil
	}
	f := dryrun.Finding{Kind: dryrun.Hidden, Subject: c.String()}
	if !p.state.mayRead(c.Name + "-") {
		f.Kind, f.Harmful, f.Text = dryrun.Unchecked, true, "it may hide events, and this user may not read all streams of the category"
		p.Findings = append(p.Findings, f)
		return nil
	}
	count := &limitCount{store: store, now: time.Now().Add(p.options.ClockAhead), Hiding: dryrun.Hiding{Life: next}}
	for s, err := range store.Streams(ctx, firn.StreamQuery{Category: c.Name}) {
		if err != nil {
			return err
		}
		if s.State != firn.Live || s.Events == 0 {
			continue
		}
		f.Total++
		tooMany, tooOld := exceeds(&s, inherit(limitsOf(&s), next), count.now)
		tooOld = tooOld && s.MaxAge == 0 // its own limit is not this change's doing
		if !tooMany && !tooOld {
			continue
		}
		if f.Changed++; len(f.Examples) < p.options.Examples {
			f.Examples = append(f.Examples, fmt.Sprintf("%s has %s, the oldest from %s", s.Name, dryrun.Count(s.Events, "event"), s.FirstTime.UTC().Format(time.RFC3339)))
		}
		if count.Sampled = f.Changed > comparedStreamsMax; count.Sampled {
			continue
		}
		if err := count.add(ctx, &s, inherit(limitsOf(&s), before), inherit(limitsOf(&s), next)); err != nil {
			return err
		}
	}
	f.Harmful, f.Text = f.Changed > 0, fmt.Sprintf("it immediately hides events in %d of %s", f.Changed, dryrun.Count(f.Total, "stream"))
	p.Findings = append(p.Findings, f)
	if !f.Harmful {
		return nil
	}
	p.note("%s: it hides %s in %s; %s", c, dryrun.Count(count.hidden, "event"), count.describeStreams(), undoCategoryLimits(before, next))
	return p.compareHiding(ctx, store, &count.Hiding)
}

func (c *limitCount) describeStreams() string {
	if c.Sampled {
		return "the first " + dryrun.Count(c.streams, "stream")
	}
	return dryrun.Count(c.streams, "stream")
}

// compareHiding adds what hiding events does under the definitions that are in force.
func (p *Plan) compareHiding(ctx context.Context, store Store, h *dryrun.Hiding) error {
	effects, err := dryrun.CompareHiding(ctx, store, h, p.state.definitions(Kind.isDefinition), Trial{p.state, p.parsers}.options(&p.options))
	if err != nil {
		return err
	}
	p.Findings, p.Notes = append(p.Findings, effects.Findings...), append(p.Notes, effects.Notes...)
	return nil
}

func applyLimit(ctx context.Context, store Target, c *Change) error {
	l := c.limits
	l.Category = c.Name
	_, err := store.Change(ctx, firn.CategoriesStream, firn.Any, l)
	return err
}

// formatAge is like [times.FormatSpan], in a form that [times.CheckRetention] accepts.
func formatAge(age time.Duration) string {
	if age%time.Hour != 0 {
		return age.String()
	}
	return times.FormatSpan(age)
}
