package rest

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/service"
)

// poll is the answer to a long poll while it is collected.
type poll struct {
	*list
	limit      int
	erasures   bool          // the client has asked for them
	lastAppend firn.Position // where the append of the last event ends
	changes    []jsonapi.StreamChange
	next       firn.Point
	began      firn.Beginning

	// The page before the append of the last event.
	whole struct {
		items, bytes int
		next         firn.Point
	}
}

// Wait for events (long poll).
//
// Returns as soon as there are events, or returns an empty page after `wait`. A page holds whole appends, so
// it can exceed `limit`. With `from=end`, it returns immediately, with the `next` value to continue from.
// A request that continues gets the events that were deleted or expired meanwhile. At one that was truncated or
// scavenged, it fails with `missed`.
//
//   - stream: Only this stream
//   - category: Only the streams of this category
//
// OpenAPI: {headers: [Firn-After, Firn-History]}
func followEvents(ctx context.Context, c *Call) (*jsonapi.FollowPage, error) {
	q, limit, wait, erasures := c.selected(), c.limit(pageItemsDefault), c.Wait(), c.Flag("erasures")
	if c.Err != nil {
		return nil, c.Err
	}
	s, err := c.Guard.Follow(ctx, q)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	if q.From.Kind() == firn.PointEnd {
		wait = 0 // if the request failed while it waits, the client would not know where the end was
	}
	p := poll{list: c.beginList("events"), limit: limit, erasures: erasures, changes: []jsonapi.StreamChange{}}
	caughtUp, err := p.collect(ctx, s, wait)
	if err != nil {
		return nil, err
	}
	mark := &firn.Mark{At: p.next.Position() - 1, History: s.History()}
	if mark.Time, err = c.Guard.TimeAt(ctx, mark.At); err != nil {
		return nil, err
	}
	members := map[string]any{"changes": p.changes, "next": p.next.String(), "caught_up": caughtUp, "history": s.History()}
	addCheckpointTime(members, mark.Time)
	if mark.At < p.began.Position {
		members["began"] = p.began
	}
	return nil, p.end(c.withMark(&q, mark, members))
}

// collect takes steps until the page is complete, or the wait is over. The first step that
// leaves the page empty has a mark, so next is always set.
func (p *poll) collect(ctx context.Context, s service.Subscription, wait time.Duration) (caughtUp bool, err error) {
	waiting, stop := context.WithTimeout(ctx, wait)
	defer stop()
	for live := false; ; {
		// Once a subscription has caught up, it may wait after any step. The wait must not end
		// inside an append, so it only limits steps while the page is empty.
		limit := ctx
		if live && p.items == 0 {
			limit = waiting
		}
		step, err := s.Next(limit)
		if err != nil {
			if limit.Err() != nil && ctx.Err() == nil {
				return true, nil
			}
			return false, p.endBefore(err)
		}
		if full, err := p.add(step.Events); full || err != nil {
			return false, err
		}
		if m := step.Mark; m != nil && p.began.IsZero() && !m.Began.IsZero() {
			p.began = m.Began // the first mark is no progress
		} else if m != nil {
			p.next, live = after(m.At), live || m.Kind == firn.CaughtUp
			if m.Kind == firn.LifeMark {
				p.changes = append(p.changes, jsonapi.StreamChange{Stream: m.Stream, Change: jsonapi.Change(m.Life), Position: m.At, Time: m.Time})
			} else if m.Kind == firn.ErasureMark && p.erasures {
				p.changes = append(p.changes, jsonapi.StreamChange{Stream: m.Stream, Change: m.Kind.String(), Position: m.At, Time: m.Time, Erased: m.Erased})
			}
			if p.items > 0 || len(p.changes) > 0 || waiting.Err() != nil {
				return m.Kind == firn.CaughtUp || !step.More, nil
			}
		} else if n := len(step.Events); p.items > 0 && (!step.More || live && n > 0 && step.Events[n-1].Position == p.lastAppend) {
			return !step.More, nil
		}
	}
}

// endBefore returns an error, unless that is about one event and the page has earlier appends. The
// next request then gets the error.
func (p *poll) endBefore(err error) error {
	e, _ := errors.AsType[*firn.Error](err)
	if e == nil || e.Kind != firn.ErrMissed && e.Kind != firn.ErrProgram || len(e.Positions) == 0 {
		return err
	}
	if e.Positions[0] <= p.lastAppend {
		p.items, p.next = p.whole.items, p.whole.next
		p.out.Truncate(p.whole.bytes)
	}
	if p.items == 0 {
		return err
	}
	return nil
}

// add adds events until the page is full and an append is complete.
func (p *poll) add(events []record.Stored) (full bool, err error) {
	for i := range events {
		if events[i].Position > p.lastAppend {
			if p.full(p.limit) {
				return true, nil
			}
			p.whole.items, p.whole.bytes, p.whole.next = p.items, p.out.Len(), p.next
		}
		if p.lastAppend, err = p.record(&events[i]); err != nil {
			return false, err
		}
		p.next = after(p.lastAppend)
	}
	return false, nil
}
