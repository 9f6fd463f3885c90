package client

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var _ firn.History = (*Client)(nil)

// State returns the state of a stream, which the node computes; see
// [firn.History].
func (c *Client) State(ctx context.Context, q firn.StateQuery) (firn.StreamState, error) {
	m, err := look[wire.StateIs](ctx, c, &q, &wire.State{Query: q})
	return m.State, err
}

// StateOrInitial is like State, but a stream that is new or deleted at the query's point has the
// fold's initial state, with Empty set. A tombstoned stream and an unknown fold are still errors.
func (c *Client) StateOrInitial(ctx context.Context, q firn.StateQuery) (firn.StreamState, error) {
	s, err := c.State(ctx, q)
	if !errors.Is(err, firn.ErrNotFound) && !errors.Is(err, firn.ErrDeleted) {
		return s, err
	}
	q.At, q.Occurred = firn.StartPoint(), false
	return c.State(ctx, q) // if it is the fold that does not exist, this fails too
}

// Diff returns what changed between two points; see [firn.History].
func (c *Client) Diff(ctx context.Context, q firn.DiffQuery) (firn.StateDiff, error) {
	of := firn.StateQuery{Stream: q.Stream, Fold: q.Fold, Consistency: q.Consistency}
	m, err := look[wire.DiffIs](ctx, c, &of, &wire.Diff{Query: q})
	return m.Diff, err
}

// Blame returns the events that gave the fields of a state their values; see
// [firn.History].
func (c *Client) Blame(ctx context.Context, q firn.BlameQuery) (firn.Blame, error) {
	m, err := look[wire.BlameIs](ctx, c, &q.StateQuery, &wire.Blame{Query: q})
	return m.Blame, err
}

// Bisect finds the first event after which a condition holds; see
// [firn.History].
func (c *Client) Bisect(ctx context.Context, q firn.BisectQuery) (firn.Bisected, error) {
	m, err := look[wire.Bisected](ctx, c, &q.StateQuery, &wire.Bisect{Query: q, Scan: true})
	return m.Bisected, err
}

func look[A any, P pointerTo[A]](ctx context.Context, c *Client, q *firn.StateQuery, m wire.Message) (a A, err error) {
	if err := q.Check(); err != nil {
		return a, err
	}
	return ask[A, P](ctx, c, &request{local: local(q.Consistency)}, m)
}
