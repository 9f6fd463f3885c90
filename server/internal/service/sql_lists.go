package service

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/server/internal/views/query"
)

// Schedules selects as [Guard.Schedules] does. Unlike [withhold], it makes no exception for the user
// who has set a schedule, because users with the same rights share the answers of a watch.
func (c sqlCaller) Schedules(ctx context.Context, sight engine.Sight, at firn.Position, withTypes bool) iter.Seq2[firn.ScheduleInfo, error] {
	r, err := c.s.current()
	if err == nil && c.who != nil {
		err = c.who.maySeeSchedules()
	}
	if err != nil {
		return failed[firn.ScheduleInfo](err)
	}
	upcasters := c.s.shapes.of(r.Engine).upcasters
	return shown(&firn.Query{}, true, sight.PendingSchedules(ctx, at, withTypes), func(info *firn.ScheduleInfo) (bool, error) {
		info.Writes = slices.DeleteFunc(info.Writes, func(w firn.Write) bool { return c.who != nil && !c.who.Covers(firn.RightRead, w.Stream) })
		for _, w := range info.Writes {
			for i, d := range w.Drafts {
				w.Drafts[i].Type = upcasters.Names(w.Stream, d.Type, d.Schema)[0]
			}
		}
		return c.who == nil || seesSchedule(c.who.Account, info.Streams), nil
	})
}

// Parked selects as [Guard.Parked] does, in each group.
func (c sqlCaller) Parked(ctx context.Context, e *engine.Engine) iter.Seq2[query.ParkedEvent, error] {
	return func(yield func(query.ParkedEvent, error) bool) {
		definitions, _ := e.Definitions(command.ClassGroup)
		upcasters, more := c.s.shapes.of(e).upcasters, true
		for i := 0; i < len(definitions) && more; i++ {
			g, _, err := group.Decode(definitions[i].Name, definitions[i].Body)
			if err == nil && (c.who == nil || c.who.seesGroup(&g)) {
				err = group.EachParked(e, g.Name, 0, func(a *command.Aside) bool {
					parked, schema, err := group.ParkedAlone(ctx, e, &g, a, c.s.options.Now())
					if err = cmp.Or(err, ctx.Err()); err != nil || c.who == nil || c.who.seesParked(&parked) {
						parked.Type = upcasters.Names(parked.Stream, parked.Type, schema)[0]
						more = yield(query.ParkedEvent{Group: g.Name, ParkedEvent: parked}, err) && err == nil
					}
					return more
				})
			}
			if err != nil && more {
				yield(query.ParkedEvent{}, err)
				return
			}
		}
	}
}
