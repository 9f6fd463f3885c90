package engine

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// An event may become hidden while it waits in memory for a slow reader. So whoever
// keeps events asks again before it hands them out.

// Place names an event.
type Place struct {
	Stream   string
	Revision uint64
	Position firn.Position // 0: not known, which costs a look-up
}

// Hidden reports for each event whether it is hidden now. now is the caller's clock,
// from which ages are calculated.
func (e *Engine) Hidden(events []Place, now time.Time) ([]bool, error) {
	s := e.store.State()
	return e.hiddenAsOf(s, lookup.Bound{Position: s.Progress.Head, Time: record.Micros(now)}, events)
}

func (e *Engine) hiddenAsOf(s *lookup.State, b lookup.Bound, events []Place) ([]bool, error) {
	hidden := make([]bool, len(events))
	if !s.MayHide() {
		return hidden, nil
	}
	err := e.store.WithReader(context.Background(), s, func(l *lookup.Reader) error {
		ranks := lookup.Ranks{Bound: b}
		for i, event := range events {
			var err error
			if hidden[i], err = event.isHidden(l, &ranks); err != nil {
				return err
			}
		}
		return nil
	})
	return hidden, err
}

func (p Place) isHidden(l *lookup.Reader, ranks *lookup.Ranks) (bool, error) {
	if p.Position != 0 {
		return ranks.HidesAt(l, p.Stream, p.Revision, p.Position)
	}
	first, err := l.FirstVisible(p.Stream, ranks.Bound)
	return p.Revision < first, err
}

// hiding changes when a stream is changed, a category limited, the store scavenged, or an event
// erased.
type hiding struct {
	changes, shared   uint64
	scavenged, erased firn.Position
}

func hidingOf(s *lookup.State) hiding {
	return hiding{s.Progress.Totals.Changes, s.Progress.Totals.Shared, s.ScavengedAt(), s.ErasedAt}
}

// visibilityLasts is how long a follower trusts what it has found out about limits,
// which hide events as time passes and streams grow. A fast subscriber reads a layer
// within this time, and so looks up each stream once.
const visibilityLasts = 100 * time.Millisecond

// StillVisible removes from events, which are the rest of the last batch, those that
// were hidden while the caller kept them. If one of them is missed, it becomes the last.
func (f *Follower) StillVisible(events []Followed, now time.Time) ([]Followed, error) {
	s := f.engine.store.State()
	isRecent := f.isOwed() || now.Sub(f.evaluatedAt).Abs() < visibilityLasts // time takes nothing that is owed
	if isRecent && f.evaluatedBy == hidingOf(s) || !s.MayHide() {
		return events, nil
	}
	places := make([]Place, len(events))
	for i := range events {
		places[i] = Place{events[i].Stream, events[i].Revision, events[i].Position}
	}
	hidden, err := f.engine.hiddenAsOf(s, lookup.Bound{Position: s.Progress.Head, Time: record.Micros(now), WithDeleted: f.withDeleted || f.isOwed()}, places)
	if err != nil {
		return events, err
	}
	visible := events[:0]
	for i := range events {
		e := &events[i]
		switch {
		case e.Missed != nil:
		case e.Change || !hidden[i]:
			err = f.engine.UpdateErased(&e.Stored)
			visible = append(visible, *e)
		case f.isOwed() && f.owed.counts(e.Stream, string(e.typ)):
			err = f.engine.store.WithReader(context.Background(), s, func(l *lookup.Reader) error {
				end, err := f.owed.missedEnd(l, e.Stream)
				if end > 0 {
					e.Bytes, e.Missed = nil, firn.Missed(e.Stream, firn.Revision(e.Revision), end-1, e.Position)
				}
				return err
			})
		}
		if err != nil {
			return nil, err
		}
		if e.Missed != nil {
			return append(visible, *e), nil
		}
	}
	if f.isOwed() {
		f.evaluatedBy = hidingOf(s)
	}
	return visible, nil
}

// MayHide reports whether any stream was ever changed, or any category limited. If
// not, all events are visible.
func (e *Engine) MayHide() bool { return e.store.State().MayHide() }
