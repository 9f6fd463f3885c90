package service

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/noevents"
)

// Outstanding says what is yet to happen for a stream. Only the leader knows what is in flight.
func (g Guard) Outstanding(ctx context.Context, q firn.OutstandingQuery) (out firn.Outstanding, _ error) {
	if err := q.Check(); err != nil {
		return out, err
	}
	who, err := g.require(ctx, firn.RightRead, "see what is outstanding for the stream", q.Stream)
	if err != nil {
		return out, err
	}
	r, err := g.s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return out, err
	}
	g.auditRead(who, "outstanding work of the stream", q.Stream)
	report := &streamReport{service: g.s, engine: r.Engine, sh: g.s.shapes.of(r.Engine), who: who, query: q, events: map[uint64]*firn.Event{}}
	seesSchedules := who.CoversAll(firn.RightAppend, "") || who.Defines()
	out.Restricted = !seesSchedules || !who.CoversAll(firn.RightRead, "")
	if out.Groups, err = report.groups(ctx); err != nil {
		return out, err
	}
	err = report.addSchedules(ctx, &out)
	return out, err
}

// streamReport collects one answer of Outstanding.
type streamReport struct {
	service *Service
	engine  *engine.Engine
	sh      *shapes
	who     principal
	query   firn.OutstandingQuery

	length uint64                 // events that the stream has ever had
	asked  []engine.Place         // the visible events in the query's range
	events map[uint64]*firn.Event // those that were read, by revision, without their data
}

func (r *streamReport) groups(ctx context.Context) (all []firn.StreamGroup, _ error) {
	info, err := r.engine.Stream(ctx, r.query.Stream, firn.Point{}, r.service.options.Now())
	if err != nil && !noevents.Is(err) {
		return nil, err
	}
	r.length = uint64(info.Revision) + 1
	if r.query.Count > 0 {
		if r.asked, err = r.read(ctx, r.query.From, r.query.Count); err != nil {
			return nil, err
		}
	}
	definitions, _ := r.engine.Definitions(command.ClassGroup)
	for i := range definitions {
		g, _, err := group.Decode(definitions[i].Name, definitions[i].Body)
		if err != nil {
			return nil, err
		}
		follows := group.FollowsStream(&g, r.query.Stream)
		if mayHaveFollowed := follows || definitions[i].Version > 1; !mayHaveFollowed || !r.who.seesGroup(&g) {
			continue
		}
		one, err := r.group(ctx, &g)
		switch {
		case errors.Is(err, firn.ErrNotFound): // it was deleted just now
		case err != nil:
			return nil, err
		case follows || len(one.Events) > 0:
			all = append(all, one)
		}
	}
	return all, nil
}

// read adds the visible events of some revisions to events.
func (r *streamReport) read(ctx context.Context, from firn.Revision, count uint64) (found []engine.Place, _ error) {
	for e, err := range r.service.Read(ctx, firn.Query{Stream: r.query.Stream, From: firn.RevisionPoint(from), Limit: count, Consistency: firn.Consistency{Local: true}}) {
		if err != nil && !noevents.Is(err) {
			return nil, err
		}
		if err != nil || uint64(e.Revision-from) >= count {
			break
		}
		e.Data, e.Metadata = nil, nil
		r.events[uint64(e.Revision)], found = &e, append(found, placeOfEvent(&e))
	}
	return found, nil
}

func placeOfEvent(e *firn.Event) engine.Place {
	return engine.Place{Stream: e.Stream, Revision: uint64(e.Revision), Position: e.Position}
}

func (r *streamReport) group(ctx context.Context, g *firn.Group) (out firn.StreamGroup, _ error) {
	c, err := r.service.coordinator(ctx, g.Name)
	if err != nil {
		return out, err
	}
	out = firn.StreamGroup{
		Group: g.Name, Paused: g.Paused, Consumers: uint32(len(c.Consumers())),
		MayConsume: requireStreams(r.who.Account, firn.RightConsume, "", g) == nil,
	}
	events, from, count := r.asked, uint64(r.query.From), r.query.Count
	// A stream's hidden events are its oldest, so those of the range come before the visible ones.
	hidden := min(count, r.length-min(from, r.length))
	if len(r.asked) > 0 {
		hidden = r.asked[0].Revision - from
	}
	if count == 0 || hidden > 0 {
		if events, out.More, err = c.Unhandled(ctx, r.query.Stream, r.length); err != nil {
			return out, err
		}
	}
	if hidden > 0 {
		out.More = out.More && (len(events) == 0 || events[len(events)-1].Revision+1 < from+hidden)
		events = append(slices.DeleteFunc(events, func(e engine.Place) bool { return e.Revision < from || e.Revision >= from+hidden }), r.asked...)
	}
	for _, e := range events {
		if r.events[e.Revision] != nil {
			continue
		}
		if _, err := r.read(ctx, firn.Revision(e.Revision), 1); err != nil {
			return out, err
		}
	}
	statuses, err := c.Statuses(events)
	if len(statuses) > 0 {
		out.Events, err = r.describe(ctx, g, statuses)
	}
	return out, err
}

// describe completes the statuses that are part of the answer.
func (r *streamReport) describe(ctx context.Context, g *firn.Group, statuses []firn.EventStatus) (shown []firn.EventStatus, _ error) {
	past, err := r.sh.pastFilters(r.engine, g)
	if err != nil {
		return nil, err
	}
	missedBefore, err := r.mayHaveMissedBefore(ctx, g.Name)
	if err != nil {
		return nil, err
	}
	for _, status := range statuses {
		e := r.events[uint64(status.Revision)] // nil: it is hidden, and the group's own search has found it
		isSelected := e != nil && r.sh.selects(g, e)
		isAsked := r.query.Count > 0 && e != nil || status.State.Unhandled()
		if concernsGroup := isSelected || e == nil || status.Failures > 0; !isAsked || !concernsGroup {
			continue
		}
		if e != nil {
			status.ID, status.Type = e.ID, e.Type
		}
		wasOffered := isSelected && past.alwaysSelected(e) && e.Position > missedBefore
		if isUncertain := !wasOffered || maySkipEvents(g); status.State == firn.DeliveryHandled && isUncertain {
			status.State = firn.DeliveryPassed
		}
		shown = append(shown, status)
	}
	return shown, nil
}

// mayHaveMissedBefore returns the position of the last change of a retention policy, if a group has ever
// passed hidden events. That change may have made some of them visible again.
func (r *streamReport) mayHaveMissedBefore(ctx context.Context, group string) (at firn.Position, _ error) {
	if progress, _ := r.engine.GroupProgress(group); progress.Hidden == 0 || r.query.Count == 0 {
		return 0, nil
	}
	for _, stream := range []string{firn.LifeStream(r.query.Stream), firn.CategoriesStream} {
		last := firn.Query{Stream: stream, Types: []string{firn.TypeLimits}, Backwards: true, Limit: 1}
		for e, err := range r.engine.Records(ctx, last, r.service.options.Now()) {
			if err != nil && !noevents.Is(err) {
				return 0, err
			}
			at = max(at, e.Position)
		}
	}
	return at, nil
}

func (r *streamReport) addSchedules(ctx context.Context, out *firn.Outstanding) error {
	keepFirst := func() {
		slices.SortFunc(out.Schedules, func(a, b firn.StreamSchedule) int {
			return cmp.Or(a.Due.Compare(b.Due), cmp.Compare(a.Position, b.Position))
		})
		if len(out.Schedules) > firn.OutstandingMax {
			out.Schedules, out.MoreSchedules = out.Schedules[:firn.OutstandingMax], true
		}
	}
	for info, err := range r.engine.OpenSchedules(ctx, r.query.Stream) {
		if err != nil {
			return err
		}
		if !seesSchedule(r.who.Account, info.Streams) {
			continue
		}
		withhold(r.who.Account, &info)
		out.Schedules = append(out.Schedules, scheduleOfStream(info, r.query.Stream))
		if len(out.Schedules) > 2*firn.OutstandingMax {
			keepFirst()
		}
	}
	keepFirst()
	status, err := r.engine.ScheduleStatus()
	out.SchedulesPaused = status.Paused
	return err
}

func scheduleOfStream(info firn.ScheduleInfo, stream string) firn.StreamSchedule {
	s := firn.StreamSchedule{ScheduleInfo: info}
	for _, w := range info.Writes {
		for i := 0; i < len(w.Drafts) && w.Stream == stream; i++ {
			s.Types, s.CorrelationID = append(s.Types, w.Drafts[i].Type), cmp.Or(s.CorrelationID, w.Drafts[i].CorrelationID)
		}
	}
	s.Types, s.Writes, s.Withheld = slices.Compact(s.Types), nil, false
	return s
}
