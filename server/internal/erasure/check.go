package erasure

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/upcaster"
)

// check gives a subject's events to an [upcaster.ErasureCheck]. That of a stream is nil, and finds
// nothing: its events lose all their content. For their actors, see [target.startActorCheck].
type check struct {
	*upcaster.ErasureCheck
	target    *target
	scheduled map[firn.Position]bool // where the subject's schedules were set; their events may lose its tag
}

// newCheck returns the check of an erasure. attempt is the check of this leader's last attempt, or nil.
func (t *target) newCheck(resumed bool, attempt *check) *check {
	if t.subject == "" {
		return nil
	}
	o := upcaster.ErasureCheckOptions{Subject: t.subject, Prefix: t.prefix, Rules: t.rules, Today: t.today, Upcasters: t.registry(), Earlier: t.history, Resumed: resumed}
	o.AllowsEmail = t.allowsEmail
	if resumed {
		o.Earlier = append(slices.Clone(o.Earlier), t.planned)
	}
	scheduled := map[firn.Position]bool{}
	if attempt != nil {
		o.Attempt, scheduled = attempt.ErasureCheck, attempt.scheduled
	}
	return &check{upcaster.NewErasureCheck(o), t.uncounted(), scheduled}
}

// registry returns nil if the upcasters cannot be run. That is a finding, and no reason to keep values.
func (t *target) registry() *upcaster.Registry {
	all, err := parseUpcasters(t.upcasters, upcaster.Parse)
	if err != nil {
		return nil
	}
	r, err := upcaster.NewRegistry(all...)
	if err != nil {
		return nil
	}
	return r
}

func (c *check) before(e *firn.Event) error {
	c.Before(e)
	return nil
}

// predict returns the findings that the erasure would have.
func (c *check) predict(ctx context.Context, through firn.Position) ([]firn.ErasureFinding, error) {
	if err := c.eachScheduled(ctx, c.before); err != nil {
		return nil, err
	}
	if err := c.eachStored(ctx, through, c.before); err != nil {
		return nil, err
	}
	return c.conclude(ctx, through, func(e *firn.Event) error {
		if erased, changed := c.target.erase(e); changed {
			e = &erased.Event
		}
		return c.After(ctx, e)
	})
}

// result reads the events again after the erasure, and returns the findings.
func (c *check) result(ctx context.Context, through firn.Position) ([]firn.ErasureFinding, error) {
	return c.conclude(ctx, through, func(e *firn.Event) error { return c.After(ctx, e) })
}

func (c *check) conclude(ctx context.Context, through firn.Position, after func(*firn.Event) error) ([]firn.ErasureFinding, error) {
	if c == nil {
		return nil, nil
	}
	if err := c.eachScheduled(ctx, after); err != nil {
		return nil, err
	}
	if err := c.eachStored(ctx, through, after); err != nil {
		return nil, err
	}
	if err := c.searchKeptConditions(ctx); err != nil {
		return nil, err
	}
	if err := c.searchLifecycles(ctx); err != nil {
		return nil, err
	}
	return c.Findings(), nil
}

// searchKeptConditions checks the schedules that append both within the prefix and outside it. The
// erasure leaves their conditions as they are.
func (c *check) searchKeptConditions(ctx context.Context) error {
	t := c.target
	if t.prefix == "" {
		return nil
	}
	for s, err := range t.searchSchedules(ctx, engine.ScheduleSearch{Straddles: t.prefix}) {
		if err != nil {
			return err
		}
		within := slices.IndexFunc(s.Writes, func(w command.Write) bool { return len(w.Records) > 0 && t.covers(string(w.Stream)) })
		if within < 0 || !slices.ContainsFunc(s.Writes, t.appendsOutside) {
			continue
		}
		e, err := t.decoder.Join(string(s.Writes[within].Stream), new(record.Node), s.Writes[within].Records[0])
		if err != nil {
			return err
		}
		var tags []string
		for _, condition := range command.Conditions(s.Writes) {
			for _, item := range condition.FailIfEventsMatch {
				tags = append(tags, item.Tags...)
			}
		}
		c.KeptConditions(&e, tags)
	}
	return nil
}

func (c *check) eachScheduled(ctx context.Context, visit func(*firn.Event) error) error {
	if c == nil {
		return nil
	}
	search := engine.ScheduleSearch{EventTags: c.Tags(), Set: slices.Collect(maps.Keys(c.scheduled))}
	for s, err := range c.target.searchSchedules(ctx, search) {
		if err != nil {
			return err
		}
		for _, w := range s.Writes {
			if !c.target.covers(string(w.Stream)) {
				continue
			}
			for _, draft := range w.Records {
				e, err := c.target.decoder.Join(string(w.Stream), new(record.Node), draft)
				if err != nil {
					return err
				}
				e.Actor = s.Actor
				if c.target.owns(&e) {
					c.scheduled[s.Set] = true
				}
				if err := visit(&e); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// eachStored visits each event that the check wants once, hidden ones included.
func (c *check) eachStored(ctx context.Context, through firn.Position, visit func(*firn.Event) error) error {
	if c == nil || through == 0 {
		return nil
	}
	t, positions := c.target, c.Positions()
	decoded := func(stored *record.Stored) error {
		if !t.covers(strings.TrimPrefix(stored.Stream, firn.LifeStream(""))) { // an earlier finding may be in a lifecycle
			return nil
		}
		e, err := t.decoder.Stored(stored)
		if err != nil {
			return err
		}
		return visit(&e)
	}
	q := firn.Query{All: true, Bound: firn.PositionPoint(through)}
	if t.indexed {
		for _, tag := range c.Tags() {
			q.Match = append(q.Match, firn.MatchItem{Tags: []string{tag}})
		}
	}
	for stored, err := range t.engine.RecordsWithHidden(ctx, q) {
		if err != nil {
			return err
		}
		if _, later := slices.BinarySearch(positions, stored.Position); later {
			continue
		}
		if err := decoded(&stored); err != nil {
			return err
		}
	}
	for _, p := range positions {
		stored, err := t.engine.RecordAt(ctx, p)
		if errors.Is(err, firn.ErrNotFound) { // it is scavenged
			continue
		} else if err != nil {
			return err
		}
		if err := decoded(&stored); err != nil {
			return err
		}
	}
	return nil
}

// withNoEvents adds a finding if no erasure of a subject has ever found anything, as after a typo.
func (t *target) withNoEvents(findings []firn.ErasureFinding, found bool) []firn.ErasureFinding {
	foundBefore := slices.ContainsFunc(t.history, func(e firn.Erasure) bool { return changesAnything(&e) })
	if t.subject == "" || found || foundBefore {
		return findings
	}
	return append(findings, firn.ErasureFinding{Kind: firn.FindingNoEvents})
}

// overlap reports whether a stream can have both prefixes.
func overlap(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }
