package rest

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/planned"
)

// List parked events (the group's dead letter queue), by position.
//
//   - after {type: integer}: Only events after this position
//   - stream: Only this stream
func listParked(ctx context.Context, c *Call) (*jsonapi.ParkedPage, error) {
	stream, start, limit := c.Text("stream"), firn.Position(c.Number("after")), c.limit(pageItemsDefault)
	if c.Err != nil {
		return nil, c.Err
	}
	page := jsonapi.ParkedPage{Next: start}
	for e, err := range c.Guard.ParkedAfter(ctx, c.name(), start) {
		if err != nil {
			return nil, err
		}
		if stream != "" && e.Stream != stream {
			continue
		}
		if page.More = len(page.Parked) == limit; page.More {
			break
		}
		page.Parked, page.Next = append(page.Parked, e), e.Position
	}
	return &page, nil
}

// Deliver parked events again.
func replayParked(ctx context.Context, c *Call, s *jsonapi.ParkedSelection) (*jsonapi.Unparked, error) {
	return c.unpark(ctx, s, c.Guard.Replay)
}

// Discard parked events.
func dropParked(ctx context.Context, c *Call, s *jsonapi.ParkedSelection) (*jsonapi.Unparked, error) {
	return c.unpark(ctx, s, c.Guard.Drop)
}

func (c *Call) unpark(ctx context.Context, s *jsonapi.ParkedSelection, do func(context.Context, string, firn.ParkedSelection) (uint64, error)) (*jsonapi.Unparked, error) {
	which := firn.ParkedSelection{Stream: s.Stream, ID: s.ID, All: s.All, Position: s.Position}
	ctx, plan := planned.With(ctx, s.Plan, c.Route.Pattern, which)
	if s.DryRun {
		n, last, err := c.countParked(ctx, c.name(), which)
		return &jsonapi.Unparked{Count: n, Plan: plan.FoundWith(uint64(max(0, last.UnixMicro())))}, err
	}
	n, err := do(ctx, c.name(), which)
	return &jsonapi.Unparked{Count: n}, err
}

// countParked also returns when the last of the events was parked.
func (c *Call) countParked(ctx context.Context, group string, s firn.ParkedSelection) (n uint64, last time.Time, _ error) {
	single := []firn.ParkedSelection{{Stream: s.Stream}, {ID: s.ID}, {Position: s.Position}, {All: true}}
	if s == (firn.ParkedSelection{}) || !slices.Contains(single, s) {
		return 0, last, invalid("select parked events by exactly one of stream, id, position and all")
	}
	for e, err := range c.Guard.ParkedAfter(ctx, group, max(s.Position, 1)-1) {
		if err != nil {
			return 0, last, err
		}
		if s.Position > 0 && e.Position > s.Position {
			break
		}
		if hasID := !s.ID.IsZero() && e.ID == s.ID; hasID || s.All || e.Stream == s.Stream || e.Position == s.Position {
			if n++; e.Time.After(last) {
				last = e.Time
			}
		}
	}
	return n, last, nil
}
