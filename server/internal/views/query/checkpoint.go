package query

import (
	"encoding/base64"
	"encoding/json"

	"github.com/firndb/firn"
)

// checkpoint is how far a reader has come in a feed. Readers get it as JSON in base64.
type checkpoint struct {
	History string `json:"h"`
	Build   string `json:"b"`

	// For a reader that may read only a part: which, and its rows when they were last counted.
	Part string `json:"p,omitzero"`
	Rows int64  `json:"n,omitzero"`

	// The last entry of the log when the page was read. The page's rows were that new, so the
	// checkpoint is void if a crash has undone the entry.
	Last  int64 `json:"l"`
	Epoch int64 `json:"e"`

	After int64 `json:"a"` // the reader still needs the changes after this entry

	// Before them, it needs the rows from this key on.
	Listing bool   `json:"r,omitzero"`
	From    []byte `json:"k,omitzero"`

	// See feedstop.go.
	Copy     readerCopy    `json:"c,omitzero"`
	Stopped  bool          `json:"s,omitzero"`
	ListedAt firn.Position `json:"t,omitzero"` // where the view was when a stopped feed began its listing
}

// readerCopy describes the last complete rows that a reader has. It outlasts a start with all rows,
// since a sink keeps its table until it has caught up.
type readerCopy struct {
	Columns  string        `json:"b,omitzero"` // see [pager.columnsID], or the id of a build; "": it has no rows
	HasKey   bool          `json:"k,omitzero"`
	Position firn.Position `json:"p,omitzero"` // 0: not known
	Erased   firn.Position `json:"e,omitzero"` // the erasures up to here have reached it
}

func (c *checkpoint) String() string {
	text, _ := json.Marshal(c) // it has only strings and numbers
	return base64.RawURLEncoding.EncodeToString(text)
}

// parseCheckpoint returns the zero checkpoint for "".
func parseCheckpoint(text string) (c checkpoint, _ error) {
	if text == "" {
		return c, nil
	}
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(raw, &c) != nil || c.Build == "" || c.After > c.Last {
		return c, firn.Errorf(firn.ErrInvalid, "%.64q is not a valid checkpoint for a view's feed; use the last one that the feed returned, or omit it to get all rows", text)
	}
	if c.Copy.Columns == "" && !c.Stopped { // it is from release 0.6
		c.Copy.Columns = c.Build
	}
	return c, nil
}
