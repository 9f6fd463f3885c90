package erasure

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// A step ends at the first of these limits. Other appends get their turn between two steps.
const (
	stepItemsMax = 256
	stepBytesMax = 1 << 20
)

// finishAll finishes the erasures that are under way, the oldest first.
func (s *steps) finishAll(ctx context.Context) error {
	var open []firn.Erasure
	err := s.look(ctx, func() {
		for _, n := range s.open {
			open = append(open, n.Erasure)
		}
	})
	for i := 0; i < len(open) && err == nil; i++ {
		err = s.finish(ctx, &open[i])
	}
	if err != nil {
		return err
	}
	return s.look(ctx, func() {}) // for Screen
}

// finish erases what is left. What earlier attempts have replaced does not change again, so it
// starts from the beginning.
func (s *steps) finish(ctx context.Context, e *firn.Erasure) error {
	t, err := s.target(ctx, e)
	if err != nil {
		return err
	}
	b := &batch{steps: s, of: e, lost: tagSet{}}
	if t.tenant != nil {
		return b.finishTenant(ctx, t)
	}
	resumed := changesAnything(e)
	check := t.newCheck(resumed, s.checks[e.ID])
	s.checks[e.ID] = check
	if err := check.eachScheduled(ctx, check.before); err != nil {
		return err
	}
	// Schedules come first, or one could fire with the values after the events were searched.
	if err := b.eraseSchedules(ctx, t); err != nil {
		return err
	}
	// Snapshots come next, while the events still have the tags that tie them to the subject.
	scavenged, _ := s.Engine.Scavenged()
	if err := b.removeOutliving(ctx, t); err != nil {
		return err
	}
	through, _ := s.Engine.Head()
	if err := check.eachStored(ctx, through, check.before); err != nil {
		return err
	}
	// Before the events, so that a leader that takes over can still search for the values.
	inReasons, err := b.removeReasons(ctx, check)
	if err != nil {
		return err
	}
	if err := b.eraseEvents(ctx, t, through); err != nil {
		return err
	}
	if now, _ := s.Engine.Scavenged(); now != scavenged { // it may have taken events before they were found
		if err := b.removeOutliving(ctx, t); err != nil {
			return err
		}
	}
	if err := s.eraseTracesOf(ctx, e.Actor, e.Stream); err != nil {
		return err
	}
	findings, err := check.result(ctx, through)
	if err != nil {
		return err
	}
	inActors, err := t.finishActorCheck(ctx)
	if err != nil {
		return err
	}
	findings = slices.Concat(findings, inActors, inReasons)
	data := step{Erasure: e.ID, Through: through, Unruled: t.unruled, Unattributed: t.unattributed}
	data.Findings, data.Checked = t.withNoEvents(findings, t.found || resumed), true
	return s.take(ctx, typeFinished, &data, &command.Erase{Actor: []byte(e.Actor)})
}

// batch collects the replacements of one step after the other.
type batch struct {
	*steps
	of       *firn.Erasure
	reviewed reviews

	item  command.Erase
	data  step
	bytes int
	lost  tagSet // by the events of item
}

func (b *batch) eraseSchedules(ctx context.Context, t *target) error {
	unruled := slices.Clone(t.unruled)
	t.startActorCheck()
	for c, err := range t.schedules(ctx) {
		if err == nil && c.losesGuard && !b.reviewed.guards { // it may have had a match, and then needs no cancelling
			if err = b.flush(ctx); err == nil {
				err = b.reviewGuards(ctx, t)
			}
			if t.unruled = unruled; err == nil {
				return b.eraseSchedules(ctx, t)
			}
		}
		if err == nil {
			err = b.addSchedule(ctx, c.ScheduleReplacement)
		}
		if err != nil {
			return err
		}
	}
	b.reviewed = reviews{} // for the events that were appended meanwhile
	return b.flush(ctx)
}

func (b *batch) eraseEvents(ctx context.Context, t *target, through firn.Position) error {
	for c, err := range t.changes(ctx, through) {
		if err == nil {
			err = b.addEvent(ctx, &c)
		}
		if err != nil {
			return err
		}
	}
	return b.flush(ctx)
}

func (b *batch) removeOutliving(ctx context.Context, t *target) error {
	for s, err := range t.outliving(ctx) {
		if err == nil {
			err = b.makeRoom(ctx, len(s.Stream))
		}
		if err != nil {
			return err
		}
		b.item.Snapshots = append(b.item.Snapshots, s)
	}
	return b.flush(ctx)
}

func (b *batch) addSchedule(ctx context.Context, r command.ScheduleReplacement) error {
	if err := b.makeRoom(ctx, len(command.AppendWrites(nil, r.Writes))); err != nil {
		return err
	}
	b.item.Schedules = append(b.item.Schedules, r)
	b.data.Schedules++
	return nil
}

func (b *batch) addEvent(ctx context.Context, c *change) error {
	stored := record.Encode(&c.Event)
	if err := b.makeRoom(ctx, len(stored)); err != nil {
		return err
	}
	b.item.Events = append(b.item.Events, command.Replacement{Stream: []byte(c.Stream), Record: stored})
	b.lost.add(c.lostTags)
	b.data.Types = tally(b.data.Types, firn.ErasureType{Type: c.Type, Events: 1, Fields: c.fields})
	return nil
}

func (b *batch) items() int {
	return len(b.item.Events) + len(b.item.Schedules) + len(b.item.Snapshots) + len(b.item.Tombstones)
}

func (b *batch) makeRoom(ctx context.Context, bytes int) (err error) {
	if b.items() == stepItemsMax || b.bytes+bytes > stepBytesMax {
		err = b.flush(ctx)
	}
	b.bytes += bytes
	return err
}

func (b *batch) flush(ctx context.Context) error {
	item, data := b.item, b.data
	if b.items() == 0 {
		return nil
	}
	if err := b.reviewNaming(ctx, b.lost); err != nil {
		return err
	}
	clear(b.lost)
	b.item, b.data, b.bytes = command.Erase{}, step{}, 0
	item.Actor, item.Subject, data.Erasure = []byte(b.of.Actor), []byte(b.of.Subject), b.of.ID
	b.admitPermanent(&item)
	return b.take(ctx, typeApplied, &data, &item)
}
