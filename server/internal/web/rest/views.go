package rest

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/wire"
)

// List the views that you can query, with their status on this node.
func listViews(ctx context.Context, c *Call) (*jsonapi.ViewList, error) {
	consistency := c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	all, err := c.Guard.Views(ctx, consistency)
	return &jsonapi.ViewList{Views: all}, err
}

// List the events that caused a view's rows to fail, by position.
//
//   - after {type: integer, minimum: 0}: The `next` of the previous page
//   - limit {type: integer, minimum: 1, maximum: 1000}: The default is 1000. A page can exceed this limit, because it
//     includes all failures of its last event
func listViewFailures(ctx context.Context, c *Call) (*jsonapi.ViewFailurePage, error) {
	limit := min(c.limit(firn.ViewFailuresMax), firn.ViewFailuresMax)
	q := firn.ViewFailureQuery{View: c.name(), After: firn.Position(c.Number("after")), Limit: uint64(limit), Consistency: c.Consistency()}
	if c.Err != nil {
		return nil, c.Err
	}
	all, err := c.Guard.ViewFailures(ctx, q)
	page := jsonapi.ViewFailurePage{Failures: all}
	if len(all) >= limit {
		page.Next = all[len(all)-1].Position
	}
	return &page, err
}

// Read a page of a view's change feed, which starts with all rows and continues with changed and removed
// rows.
//
//   - checkpoint: The `checkpoint` of the previous page. It is valid on the node that returned it
//   - limit {type: integer, minimum: 1, maximum: 4096}: The maximum number of rows and removed keys. The default is
//     4096. A page also ends at about 1 MiB
//   - wait: How long to wait if there are no changes yet. The default is `20s`, and the node waits at most one minute
//   - allow-incomplete {type: boolean}: Do not stop while the view lacks an event. Rows that fail are removed
func readViewFeed(ctx context.Context, c *Call) (*wire.FeedPage, error) {
	q := wire.ViewFeed{
		View: c.name(), Checkpoint: c.Text("checkpoint"), Limit: uint64(c.limit(wire.FeedRowsMax)),
		Wait: c.Wait(), Consistency: c.Consistency(), AllowIncomplete: c.Flag("allow-incomplete"),
	}
	if c.Err != nil {
		return nil, c.Err
	}
	page, err := c.Guard.ViewFeed(ctx, q)
	return &page, err
}

// Rebuild a view on every node. This adds a version with the same source.
//
//   - Idempotency-Key
func rebuildView(ctx context.Context, c *Call) (*jsonapi.Definition, error) {
	d, err := c.Guard.RebuildView(ctx, c.changeID(), c.name())
	return new(jsonapi.DefinitionOf(&d)), err
}

// Dry-run a view on the stored events for a few seconds.
func checkView(ctx context.Context, c *Call, r *jsonapi.CheckRequest) (*firn.ViewCheck, error) {
	check, err := c.Guard.CheckView(ctx, []byte(r.Source))
	return &check, err
}

// Generate a view definition from a sample of a category, without changing anything.
//
//   - category {required: true}
func suggestView(ctx context.Context, c *Call) (*jsonapi.ViewSuggestion, error) {
	category := c.required("category")
	if c.Err != nil {
		return nil, c.Err
	}
	source, err := c.Guard.SuggestView(ctx, category)
	return &jsonapi.ViewSuggestion{Source: string(source)}, err
}
