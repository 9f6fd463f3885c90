package client

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// feedWait is how long a node may wait for a change before it answers with an empty page.
const feedWait = 2 * time.Second

// FollowView yields the feed of a view in pages: all rows, then the changed and removed ones. With
// the checkpoint of a page it continues after that page; if it cannot, the next page has Start
// set. While nothing changes it yields an empty page every two seconds. It ends with ctx, or with
// the first error; Options.Outage decides how long it waits for nodes and for a view that lags.
//
// While the view lacks an event, pages have Stopped set, and only remove erased values.
//
// A checkpoint is valid on one node. So the feed stays with its node until that fails.
// The caller needs the same rights as for a query of the view.
func (c *Client) FollowView(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error] {
	return c.followView(ctx, wire.ViewFeed{View: view, Checkpoint: checkpoint})
}

// FollowIncompleteView is like [Client.FollowView], but does not stop. It removes the rows that fail.
func (c *Client) FollowIncompleteView(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error] {
	return c.followView(ctx, wire.ViewFeed{View: view, Checkpoint: checkpoint, AllowIncomplete: true})
}

// FollowViewErasures yields the pages of a feed that has stopped at a checkpoint. It serves a reader that
// cannot store the next page, and must still remove erased values. Pages that are empty need not be stored.
func (c *Client) FollowViewErasures(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error] {
	return c.followView(ctx, wire.ViewFeed{View: view, Checkpoint: checkpoint, OnlyErasures: true})
}

func (c *Client) followView(ctx context.Context, first wire.ViewFeed) iter.Seq2[wire.FeedPage, error] {
	return func(yield func(wire.FeedPage, error) bool) {
		m := first
		var began store
		for address := ""; ; {
			page, err := c.feedPage(ctx, &m, &address, &began)
			if errors.Is(err, firn.ErrTimeout) && c.o.Outage != nil && c.o.Outage(err) { // the view lags
				continue
			}
			if !yield(page, err) || err != nil {
				return
			}
			if m.Checkpoint, m.Wait = page.Checkpoint, 0; page.CaughtUp || page.Stopped != "" {
				m.Wait = min(feedWait, c.o.Timeout/2)
			}
		}
	}
}

// feedPage asks the node at address first, if there is one, and notes there which has answered.
// Likewise for the store. Its cluster must not change. Its history may: the page then has Start set.
func (c *Client) feedPage(ctx context.Context, m *wire.ViewFeed, address *string, began *store) (wire.FeedPage, error) {
	r := &request{kind: m.Kind(), body: wire.AppendBody(nil, m)}
	attempt := func(t *tries) (none wire.FeedPage, _ error) {
		t.began = *began
		if t.pinned == "" { // only then does the call check that the node has the client's history
			t.began.history = firn.ID{}
		}
		got, _, err := c.once(ctx, t, r)
		if err != nil {
			return none, err
		}
		*address, *began = t.address, t.began
		return answerOf[wire.FeedPage](r.kind, got)
	}
	if *address != "" && c.node(*address).usable() != nil && c.usesHistory(began.history) {
		t := c.newTries(false, *address)
		if page, err := attempt(&t); err == nil {
			return page, nil
		}
	}
	t := c.newViewTries(firn.Consistency{}, "")
	t.follows, t.patient = true, true
	return askViews(ctx, t, attempt)
}
