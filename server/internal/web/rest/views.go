package rest

import (
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/wire"
)

func listViews(ctx context.Context, c *Call) (any, error) {
	consistency := c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	all, err := c.Guard.Views(ctx, consistency)
	return jsonapi.ViewList{Views: mapped(all, jsonapi.ViewOf)}, err
}

func listViewFailures(ctx context.Context, c *Call) (any, error) {
	limit := min(c.limit(firn.ViewFailuresMax), firn.ViewFailuresMax)
	q := firn.ViewFailureQuery{View: c.name(), After: firn.Position(c.Number("after")), Limit: uint64(limit), Consistency: c.Consistency()}
	if c.Err != nil {
		return nil, c.Err
	}
	all, err := c.Guard.ViewFailures(ctx, q)
	page := jsonapi.ViewFailurePage{Failures: jsonapi.ViewFailuresOf(all)}
	if len(all) >= limit {
		page.Next = all[len(all)-1].Position
	}
	return page, err
}

func readViewFeed(ctx context.Context, c *Call) (any, error) {
	q := wire.ViewFeed{
		View: c.name(), Checkpoint: c.Text("checkpoint"), Limit: uint64(c.limit(wire.FeedRowsMax)),
		Wait: c.Wait(), Consistency: c.Consistency(),
	}
	if c.Err != nil {
		return nil, c.Err
	}
	p, err := c.Guard.ViewFeed(ctx, q)
	page := jsonapi.FeedPage{
		Start: string(p.Start), Columns: make([]jsonapi.Column, len(p.Columns)), Rows: make([]json.RawMessage, len(p.Rows)), Removed: append([]string{}, p.Removed...),
		Checkpoint: p.Checkpoint, CaughtUp: p.CaughtUp, Pending: p.Pending, Position: p.Position, Version: p.Version, Total: p.Total, Failed: p.Failed,
		Partial: p.Partial, Keyless: p.Keyless, FirstKeyless: p.FirstKeyless, Outdated: p.Outdated, Rounded: p.Rounded,
		FirstTruncated: p.FirstTruncated,
	}
	for i, column := range p.Columns {
		page.Columns[i] = jsonapi.ColumnOf(column)
	}
	for i, row := range p.Rows {
		page.Rows[i] = jsonapi.SQLRow(row)
	}
	return page, err
}

func rebuildView(ctx context.Context, c *Call) (any, error) {
	d, err := c.Guard.RebuildView(ctx, c.changeID(), c.name())
	return definitionOf(&d), err
}

func checkView(ctx context.Context, c *Call, r *jsonapi.CheckRequest) (any, error) {
	check, err := c.Guard.CheckView(ctx, []byte(r.Source))
	return jsonapi.ViewCheckOf(&check), err
}

func suggestView(ctx context.Context, c *Call) (any, error) {
	category := c.required("category")
	if c.Err != nil {
		return nil, c.Err
	}
	source, err := c.Guard.SuggestView(ctx, category)
	return jsonapi.ViewSuggestion{Source: string(source)}, err
}
