package erasure

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// A scheduled event gets the correlation id of its setting, which [firn.SchedulesStream] records.
// When the event loses the id, by a purge or with its whole stream, those records must lose it too.

// schedulesAtOnce is the number of schedules that one read of the records is for.
const schedulesAtOnce = 1 << 18

// EraseScavengedTraces takes the correlation and causation ids from the records of the schedules whose
// events are scavenged. It returns the position that a purge must include for that, or 0.
func (x *Eraser) EraseScavengedTraces(ctx context.Context, actor string) (through firn.Position, err error) {
	err = x.inTurn(ctx, func(s *steps) error {
		t := traces{steps: s, actor: actor}
		if err := t.collect(ctx, func(span *engine.ScheduleSpan) bool { return span.EventsGone }); err != nil || len(t.item.Events) == 0 {
			return err
		}
		// The salt begins the purge. It comes with the last records, so a retry cannot leave it out.
		if _, err := rand.Read(t.item.Salt[:]); err != nil {
			return err
		}
		err := t.flush(ctx)
		through, _ = x.Engine.Head()
		return err
	})
	return through, err
}

// eraseTracesOf does the same for the schedules that append to an erased stream; "" is none.
func (s *steps) eraseTracesOf(ctx context.Context, actor, stream string) error {
	if stream == "" {
		return nil
	}
	return s.eraseTraces(ctx, actor, func(name string) bool { return name == stream })
}

func (s *steps) eraseTraces(ctx context.Context, actor string, isErased func(stream string) bool) error {
	t := traces{steps: s, actor: actor}
	if err := t.collect(ctx, func(span *engine.ScheduleSpan) bool { return slices.ContainsFunc(span.Streams, isErased) }); err != nil {
		return err
	}
	return t.flush(ctx)
}

// traces collects the replacements of records.
type traces struct {
	*steps
	actor string
	item  command.Erase
}

// collect proposes all steps for the wanted schedules, except for the last.
func (t *traces) collect(ctx context.Context, wanted func(*engine.ScheduleSpan) bool) error {
	ids := map[firn.ID]bool{}
	var first, last firn.Position
	for span, err := range t.Engine.ScheduleSpans(ctx) {
		if err != nil {
			return err
		}
		if !wanted(&span) {
			continue
		}
		if len(ids) == 0 {
			first, last = span.First, span.Last
		}
		ids[span.ID], first, last = true, min(first, span.First), max(last, span.Last)
		if len(ids) == schedulesAtOnce {
			if err := t.replace(ctx, ids, first, last); err != nil {
				return err
			}
			clear(ids)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return t.replace(ctx, ids, first, last)
}

func (t *traces) replace(ctx context.Context, schedules map[firn.ID]bool, first, last firn.Position) error {
	q := firn.Query{Stream: firn.SchedulesStream, From: firn.PositionPoint(first), Bound: firn.PositionPoint(last)}
	for e, err := range t.Engine.Read(ctx, q, time.Time{}) {
		if err != nil {
			return err
		}
		if e.CorrelationID == "" && e.CausationID == "" {
			continue
		}
		var about firn.ScheduleEvent
		if err := json.Unmarshal(e.Data, &about); err != nil {
			return errUnreadable(&e)
		}
		onlyOwnID := e.CorrelationID == "" && e.CausationID == about.ID.String()
		if onlyOwnID || !schedules[about.ID] {
			continue
		}
		if len(t.item.Events) == stepItemsMax {
			if err := t.flush(ctx); err != nil {
				return err
			}
		}
		e.CorrelationID, e.CausationID, e.Erased = "", "", true
		t.item.Events = append(t.item.Events, command.Replacement{Stream: []byte(e.Stream), Record: record.Encode(&e)})
	}
	return nil
}

func (t *traces) flush(ctx context.Context) error {
	item := t.item
	if len(item.Events) == 0 {
		return nil
	}
	t.item, item.Actor = command.Erase{}, []byte(t.actor)
	return t.take(ctx, typeTraces, new(step), &item)
}
