package hold

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/times"
)

// Search collects the events of one holder.
type Search struct {
	Head  firn.Position // later events do not matter
	After firn.Position // see [Options]

	engine *engine.Engine
	sight  engine.Sight
	bound  *bound
	worked func(events int)

	owed    command.Cutoff // what was hidden by then is not held
	expired command.Cutoff // what was hidden by then is lost
	why     string         // it is lost

	hold firn.Hold
	lost lostEvents
}

// Event is one that a holder needs.
type Event struct {
	engine.Place
	Bytes int
}

// search adds a holder's events to a bound.
func search(ctx context.Context, e *engine.Engine, sight engine.Sight, h *Holder, o *Options, b *bound, worked func(events int)) (s *Search, err error) {
	s = &Search{
		Head: sight.Head(), After: o.After, engine: e, sight: sight, bound: b, worked: worked, why: "after a hold of " + times.FormatEvery(h.Keep),
		hold: firn.Hold{Kind: h.Kind, Name: h.Name, Since: o.Ages.UTC().Truncate(time.Second)},
	}
	if s.owed, err = e.OwedAfter(h.Created); err != nil {
		return nil, err
	}
	if expired := o.Ages.Add(-h.Keep); !o.Counts && !expired.Before(h.NeedsSince) {
		if s.expired, err = s.cutoffAt(expired); err != nil {
			return nil, err
		}
	}
	again, before := *s, b.clone()
	if err := h.Find(ctx, s); err != nil || s.hold.Events == 0 {
		return s, err
	}
	s.hold.Until = slices.MaxFunc([]time.Time{s.hold.Since, h.NeedsSince.UTC().Truncate(time.Second)}, time.Time.Compare).Add(h.Keep)
	why := o.EndsNow(&s.hold)
	if why == "" {
		return s, nil
	}
	if o.Counts {
		s.hold.Until = again.hold.Since
		return s, nil
	}
	*b, again.expired, again.why = before, b.Cutoff, "because "+why
	return &again, h.Find(ctx, &again)
}

func (s *Search) cutoffAt(moment time.Time) (command.Cutoff, error) {
	p, err := s.sight.PositionAt(moment)
	return command.Cutoff{Position: p, Micros: record.Micros(moment)}, err
}

// Now returns the time as of which the search looks.
func (s *Search) Now() time.Time { return s.sight.Now() }

// Hidden returns those of some events that the scavenge may remove.
func (s *Search) Hidden(events []Event) ([]Event, error) {
	s.worked(workPerBatch + len(events))
	hidden, _, err := s.splitAt(events, s.bound.Cutoff)
	return hidden, err
}

// Add takes events that [Search.Hidden] has returned.
func (s *Search) Add(events []Event) error {
	notOwed, err := s.engine.NotOwed(PlacesOf(events), s.owed, s.sight.Now())
	if err != nil {
		return err
	}
	_, owed := split(events, notOwed)
	lost, held, err := s.splitAt(owed, s.expired)
	if err != nil {
		return err
	}
	for _, e := range lost {
		s.lost.add(e.Place)
	}
	notHiddenAt := s.expired
	if s.owed.Micros > notHiddenAt.Micros {
		notHiddenAt = s.owed
	}
	for _, e := range held {
		s.bound.keep(e.Place, notHiddenAt)
		s.hold.Events++
		s.hold.Bytes += uint64(e.Bytes)
	}
	return s.lowerSince(held, record.Time(notHiddenAt.Micros))
}

// lowerSince finds the second in which the first of some events was hidden, if that is before the
// hold's Since. It is after a moment.
func (s *Search) lowerSince(events []Event, after time.Time) error {
	// The first probe settles most calls, because events that come later are mostly hidden later.
	for probe := s.hold.Since; len(events) > 0 && s.hold.Since.After(after); {
		at, err := s.cutoffAt(probe)
		if err != nil {
			return err
		}
		hidden, _, err := s.splitAt(events, at)
		if err != nil {
			return err
		}
		if len(hidden) > 0 {
			events, s.hold.Since = hidden, probe.Add(-time.Second)
		} else {
			after = probe
		}
		probe = s.hold.Since.Add(-(s.hold.Since.Sub(after) / 2).Truncate(time.Second))
	}
	return nil
}

func (s *Search) splitAt(events []Event, at command.Cutoff) (hidden, visible []Event, _ error) {
	isHidden, err := s.engine.HiddenThen(PlacesOf(events), at)
	if err != nil {
		return nil, nil, err
	}
	hidden, visible = split(events, isHidden)
	return hidden, visible, nil
}

func split(events []Event, marked []bool) (with, without []Event) {
	if !slices.Contains(marked, true) {
		return nil, events
	}
	for i, e := range events {
		if marked[i] {
			with = append(with, e)
		} else {
			without = append(without, e)
		}
	}
	return with, without
}

// PlacesOf returns the places of some events.
func PlacesOf(events []Event) []engine.Place {
	places := make([]engine.Place, len(events))
	for i := range events {
		places[i] = events[i].Place
	}
	return places
}
