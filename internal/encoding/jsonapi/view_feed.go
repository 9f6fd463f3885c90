package jsonapi

import (
	"encoding/json"

	"github.com/firndb/firn"
)

// FeedPage answers GET /v1/views/{name}/feed.
type FeedPage struct {
	Start      string            `json:"start,omitzero"`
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

	Partial      uint64 `json:"partial"`
	Keyless      uint64 `json:"keyless"`
	FirstKeyless string `json:"first_keyless,omitzero"`
	Outdated     bool   `json:"outdated,omitzero"`
	Rounded      bool   `json:"rounded,omitzero"`

	FirstTruncated string `json:"first_truncated,omitzero"`
}

// SQLRow returns a row of an answer or of a feed as a list.
func SQLRow(row []any) json.RawMessage { return appendList(nil, row, AppendSQLValue) }
