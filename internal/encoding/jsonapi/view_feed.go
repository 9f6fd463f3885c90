package jsonapi

import (
	"encoding/json"

	"github.com/firndb/firn"
)

// FeedPage answers GET /v1/views/{name}/feed.
type FeedPage struct {
	// Why the feed starts from the beginning with this page. Discard the rows that you have
	Start   string   `json:"start,omitzero" openapi:"enum: [new, other-history, other-version, expired]"`
	Columns []Column `json:"columns"` // `_key`, the view's columns, `_position` and `_partial`
	// New or changed rows, with values encoded as in a SQL result
	Rows         []json.RawMessage `json:"rows" openapi:"type: array, items: {type: array, items: {}}"`
	Removed      []string          `json:"removed"` // Keys that have no row
	Checkpoint   string            `json:"checkpoint"`
	CaughtUp     bool              `json:"caught_up"` // After you apply this page, your rows match the view at `position`
	Pending      uint64            `json:"pending"`   // The number of changes after this page
	Position     firn.Position     `json:"position"`
	Version      uint64            `json:"version"`
	Total        uint64            `json:"total"`                  // The number of rows in the view
	Failed       uint64            `json:"failed"`                 // Rows that are missing because they have failed
	Partial      uint64            `json:"partial"`                // Rows that lack the beginning of a stream
	Keyless      uint64            `json:"keyless"`                // Events that have a rule but no key, and so are in no row
	FirstKeyless string            `json:"first_keyless,omitzero"` // A readable description of the first keyless event
	Outdated     bool              `json:"outdated,omitzero"`      // The rows were built by an earlier release, and the node is rebuilding them
	Rounded      bool              `json:"rounded,omitzero"`       // Some rows have lost digits. Omitted if false
	// In a view with a key, the first stream whose events were truncated or have expired. Any row may lack such events
	FirstTruncated string `json:"first_truncated,omitzero"`
}

// SQLRow returns a row of an answer or of a feed as a list.
func SQLRow(row []any) json.RawMessage { return appendList(nil, row, AppendSQLValue) }
