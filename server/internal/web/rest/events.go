package rest

import (
	"cmp"
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/service"
)

// selected returns the events that the parameters ask for.
func (c *Call) selected() firn.Query {
	q := firn.Query{
		Stream: c.Text("stream"), Category: c.Text("category"),
		ID: c.ID("id"), Correlation: c.Text("correlation"), Causation: c.Text("causation"),
	}
	if q.ID.IsZero() && c.Values.Has("id") {
		c.Fail("id=%s: the zero UUID is not a valid event id", q.ID)
	}
	q.All = q.Stream == "" && q.Category == "" && !q.ByID()
	c.Selection(&q)
	return q
}

// after returns the point at which a reader continues that has seen a position.
func after(p firn.Position) firn.Point { return firn.PositionPoint(p + 1) }

// pageTries is how often a page is read if its events are removed meanwhile.
const pageTries = 4

// retryPage writes a page, and again while it ends with a conflict. last says that there is no further try.
func (c *Call) retryPage(write func(last bool) error) error {
	for try := 1; ; try++ {
		if err := write(try == pageTries); !errors.Is(err, firn.ErrConflict) || try == pageTries {
			return err
		}
		c.Out.Reset()
	}
}

// Read a page of events.
//
// Pass at most one of `stream`, `category`, `id`, `correlation` and `causation`. If you pass none, all
// streams are read.
//
//   - stream: Only this stream
//   - category: Only the streams of this category
//   - id {format: uuid}: The events with this id
//   - target {format: uuid}: With `id`: the fingerprint of a command's stream or query. The request fails with
//     `id-reused` if another command has the id
//   - input {format: uuid}: With `target`: the fingerprint of the command's input
//   - correlation: The events with this correlation id
//   - causation: The events with this causation id
//   - pin: The `pin` of the previous page. This page then shows the store in the same state, or the request fails with
//     `conflict`
//
// OpenAPI: {headers: [Firn-After, Firn-History]}
func readEvents(ctx context.Context, c *Call) (*jsonapi.EventPage, error) {
	q, limit, pin := c.selected(), c.limit(pageItemsDefault), c.pin()
	if c.Err != nil {
		return nil, c.Err
	}
	q.Limit = uint64(limit) + 1 // the last one says whether there are more
	if HasMark(&q) {
		q.Mark = new(firn.Mark)
	}
	if pin != (service.Pin{}) {
		return nil, c.writeEvents(ctx, q, limit, &service.Page{Pin: pin})
	}
	return nil, c.retryPage(func(last bool) error {
		if last && q.Stream == "" && q.Mark == nil { // a plain scan may leave out what it loses
			return c.writeEvents(ctx, q, limit, nil)
		}
		return c.writeEvents(ctx, q, limit, new(service.Page))
	})
}

// writeEvents writes a page of events. If pinned is nil, the page has no pin.
func (c *Call) writeEvents(ctx context.Context, q firn.Query, limit int, pinned *service.Page) error {
	records := c.Guard.Records(ctx, q)
	if pinned != nil {
		records = c.Guard.PageRecords(ctx, q, pinned)
	}
	page, next, more := c.beginList("events"), q.From, false
	for stored, err := range records {
		if err != nil {
			return err
		}
		if more = page.full(limit); more {
			next = firn.PositionPoint(stored.Position)
			break
		}
		if _, err := page.record(&stored); err != nil {
			return err
		}
		next = after(stored.Position)
	}
	if page.items == 0 && !q.Consistency.Local {
		if err := CheckBeginning(ctx, c.Guard, &q); err != nil {
			return err
		}
	}
	checkpointTime := cmp.Or(page.lastTime, q.CheckpointTime)
	switch {
	case next.IsZero(), q.Backwards && !more:
		next = firn.StartPoint()
	case next.Kind() == firn.PointEnd: // which would be another place in the next request
		head, headTime, err := c.Guard.Head(ctx, firn.Consistency{Local: true})
		if err != nil {
			return err
		}
		next, checkpointTime = after(head), headTime
	case more && !q.Backwards: // next skips the events that are not selected
		var err error
		if checkpointTime, err = c.Guard.TimeAt(ctx, next.Position()-1); err != nil {
			return err
		}
	}
	if q.Mark != nil && more && !q.Backwards {
		q.Mark.At = next.Position() - 1
	}
	fields := map[string]any{"next": next.String(), "more": more, "history": c.Guard.History()}
	if !q.Backwards {
		addCheckpointTime(fields, checkpointTime)
	}
	// After the read, so that none of its events can belong to a command that was not compared.
	if command, err := c.findCommand(ctx, q.ID); err != nil {
		return err
	} else if command != nil {
		fields["command"] = command
	}
	if pinned != nil && more {
		fields["pin"], fields["head"] = formatPin(pinned.Pin), pinned.Pin.Head
	}
	if pinned != nil && q.Stream != "" {
		fields["partial"] = pinned.Partial
	}
	return page.end(c.withMark(&q, q.Mark, fields))
}

// Get the head position, now or at a point in time.
func getHead(ctx context.Context, c *Call) (*jsonapi.Head, error) {
	at, consistency := cmp.Or(c.Point("at", false), firn.EndPoint()), c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	position, open, err := c.Guard.Resolve(ctx, at, consistency)
	if err != nil {
		return nil, err
	}
	head := jsonapi.Head{Position: position, Open: open, History: c.Guard.History()}
	head.CheckpointTime, err = c.Guard.CheckpointTime(position)
	return &head, err
}
