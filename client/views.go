package client

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Views = (*Client)(nil)

// Views describes the views, as the node that answers has them; see [firn.Views].
func (c *Client) Views(ctx context.Context, consistency firn.Consistency) ([]firn.View, error) {
	return c.NodeViews(ctx, "", consistency)
}

// NodeViews is like Views, but asks the node at address. Each node builds its own rows.
func (c *Client) NodeViews(ctx context.Context, address string, consistency firn.Consistency) ([]firn.View, error) {
	l := list[*wire.ViewList, firn.View]{
		question: &wire.Views{Consistency: consistency, Credit: c.o.credit(wire.KindViews)},
		items:    func(l *wire.ViewList) []firn.View { return l.Views },
	}
	return askViews(ctx, c.newViewTries(consistency, address), func(t *tries) ([]firn.View, error) { return l.collect(ctx, t) })
}

// SlowQueries returns the latest slow queries of the node at address, or for "" of the first one
// that answers. Each node has its own.
func (c *Client) SlowQueries(ctx context.Context, address string) (firn.SlowQueries, error) {
	m, err := ask[wire.SlowQueriesAre](ctx, c, &request{local: true, address: address}, &wire.Plain{Is: wire.KindSlowQueries})
	return m.Queries, err
}

// ViewFailures returns the events at which a view's rows have failed; see [firn.Views].
func (c *Client) ViewFailures(ctx context.Context, q firn.ViewFailureQuery) ([]firn.ViewFailure, error) {
	l := list[*wire.FailureList, firn.ViewFailure]{
		question: &wire.ViewFailures{Query: q, Credit: c.o.credit(wire.KindViewFailures)},
		items:    func(l *wire.FailureList) []firn.ViewFailure { return l.Failures },
	}
	return askViews(ctx, c.newViewTries(q.Consistency, ""), func(t *tries) ([]firn.ViewFailure, error) { return l.collect(ctx, t) })
}

// RebuildView makes every node build a view again; see [firn.Views]. All attempts use the same
// event id, so a retry by the client rebuilds nothing twice.
func (c *Client) RebuildView(ctx context.Context, name string) (firn.Definition, error) {
	return c.RebuildViewWithID(ctx, firn.NewID(), name)
}

// RebuildViewWithID is like RebuildView, with an id that the caller chooses. After an ErrUnknown
// the call can be retried safely with the same id.
func (c *Client) RebuildViewWithID(ctx context.Context, id firn.ID, name string) (firn.Definition, error) {
	if id.IsZero() {
		return firn.Definition{}, firn.Errorf(firn.ErrInvalid, "a rebuild requires an id; create one with firn.NewID")
	}
	r := &request{stream: firn.DefinitionsStream, ids: []firn.ID{id}}
	m, err := ask[wire.Defined](ctx, c, r, &wire.RebuildView{ID: id, View: name})
	return m.Definition, err
}

// CheckView tries a definition on the stored events, and changes nothing; see [firn.Views].
func (c *Client) CheckView(ctx context.Context, source []byte) (firn.ViewCheck, error) {
	m, err := askAboutViews[wire.ViewChecked](ctx, c, &wire.CheckView{Source: source})
	return m.Check, err
}

// SuggestView returns a definition for a category; see [firn.Views].
func (c *Client) SuggestView(ctx context.Context, category string) ([]byte, error) {
	m, err := askAboutViews[wire.ViewSuggested](ctx, c, &wire.SuggestView{Category: category})
	return m.Source, err
}

// askAboutViews is like [ask], with the retries of [viewTries].
func askAboutViews[A any, P pointerTo[A]](ctx context.Context, c *Client, m wire.Message) (A, error) {
	r := &request{kind: m.Kind(), body: wire.AppendBody(nil, m)}
	return askViews(ctx, c.newViewTries(firn.Consistency{}, ""), func(t *tries) (none A, _ error) {
		got, _, err := c.once(ctx, t, r)
		if err != nil {
			return none, err
		}
		return answerOf[A, P](r.kind, got)
	})
}
