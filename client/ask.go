package client

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// pointerTo is a message whose fields are an A.
type pointerTo[A any] interface {
	*A
	wire.Message
}

// ask makes a call that is answered by one frame, an A. After an error the answer is empty.
// r has the options of the call; its kind and body are set from the message.
func ask[A any, P pointerTo[A]](ctx context.Context, c *Client, r *request, m wire.Message) (none A, err error) {
	if err := ctx.Err(); err != nil {
		return none, err
	}
	r.kind, r.body = m.Kind(), wire.AppendBody(nil, m)
	got, err := c.call(ctx, r)
	if err != nil {
		return none, err
	}
	return answerOf[A, P](r.kind, got)
}

// answerOf returns the fields of a message, if it is the one that ends a call of this kind.
func answerOf[A any, P pointerTo[A]](asked wire.Kind, got wire.Message) (none A, err error) {
	answer, ok := got.(P)
	if !ok || got.Kind() != asked.Operation().Answer {
		return none, unexpected(asked, got)
	}
	return *answer, nil
}

// do makes a call that is answered by Done.
func (c *Client) do(ctx context.Context, r *request, m wire.Message) error {
	_, err := ask[wire.Plain](ctx, c, r, m)
	return err
}

// counted makes a call that is answered by Counted.
func (c *Client) counted(ctx context.Context, m wire.Message) (uint64, error) {
	got, err := ask[wire.Counted](ctx, c, &request{}, m)
	return got.Count, err
}

// Change changes a stream as a whole; see [firn.Store]. All attempts use the
// same event id, so a retry by the client changes nothing twice.
func (c *Client) Change(ctx context.Context, stream string, expect firn.Expectation, change firn.Life) (firn.Position, error) {
	return c.ChangeWithID(ctx, firn.NewID(), stream, expect, change)
}

// ChangeWithID is like Change, with an id that the caller chooses. After an
// ErrUnknown the call can be retried safely with the same id.
func (c *Client) ChangeWithID(ctx context.Context, id firn.ID, stream string, expect firn.Expectation, change firn.Life) (firn.Position, error) {
	if change == nil {
		return 0, firn.Errorf(firn.ErrInvalid, "a change is required; use firn.Delete, Tombstone, Truncate, Limits or Metadata")
	}
	if id.IsZero() {
		return 0, firn.Errorf(firn.ErrInvalid, "a change requires an id; create one with firn.NewID")
	}
	if err := firn.CheckStreamName(stream); err != nil {
		return 0, err
	}
	if limits, ok := change.(firn.Limits); ok && limits.MaxAge < 0 {
		return 0, firn.Errorf(firn.ErrInvalid, "the maximum age is %v; it must be positive, or 0 for no limit", limits.MaxAge)
	}
	r := &request{stream: stream, ids: []firn.ID{id}}
	m, err := ask[wire.Changed](ctx, c, r, &wire.Change{Stream: stream, ID: id, Expect: expect, Life: change})
	return m.Position, err
}

// Head returns the last position that readers may see; see [firn.Store].
func (c *Client) Head(ctx context.Context, consistency firn.Consistency) (firn.Position, time.Time, error) {
	m, err := ask[wire.HeadAt](ctx, c, &request{local: local(consistency)}, &wire.Head{Consistency: consistency})
	return m.Position, m.Time, err
}

// Resolve returns the last position that is not after a point in time; 0 if
// there is none. open says that p is a moment, and that events with a time up
// to it may still be appended.
func (c *Client) Resolve(ctx context.Context, p firn.Point, consistency firn.Consistency) (at firn.Position, open bool, err error) {
	m, err := ask[wire.Resolved](ctx, c, &request{local: local(consistency)}, &wire.Resolve{Point: p, Consistency: consistency})
	return m.Position, m.Open, err
}
