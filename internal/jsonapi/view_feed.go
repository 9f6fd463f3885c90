package jsonapi

import (
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// FeedPage answers GET /v1/views/{name}/feed.
type FeedPage struct {
	Start      wire.FeedStart    `json:"start,omitzero"`
	Columns    []Column          `json:"columns"`
	Rows       []json.RawMessage `json:"rows"`
	Removed    []string          `json:"removed"`
	Checkpoint string            `json:"checkpoint"`
	CaughtUp   bool              `json:"caught_up"`
	Pending    uint64            `json:"pending"`
	Position   firn.Position     `json:"position"`
	Version    uint64            `json:"version"`
	Total      uint64            `json:"total"`
	Failed     uint64            `json:"failed"`
}

// FeedPageOf returns a page's JSON form.
func FeedPageOf(p *wire.FeedPage) FeedPage {
	page := FeedPage{
		Start: p.Start, Columns: make([]Column, len(p.Columns)), Rows: make([]json.RawMessage, len(p.Rows)), Removed: append([]string{}, p.Removed...),
		Checkpoint: p.Checkpoint, CaughtUp: p.CaughtUp, Pending: p.Pending, Position: p.Position, Version: p.Version, Total: p.Total, Failed: p.Failed,
	}
	for i, c := range p.Columns {
		page.Columns[i] = Column(c)
	}
	for i, row := range p.Rows {
		page.Rows[i] = appendList(nil, row, AppendSQLValue)
	}
	return page
}
