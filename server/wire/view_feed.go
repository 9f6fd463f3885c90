package wire

import (
	"time"

	"github.com/firndb/firn"
)

// FeatureViewFeed says that a node has the feed of a view.
const FeatureViewFeed = "view-feed"

// The limits of a page of a view's feed.
const (
	FeedRowsMax = 4096
	FeedWaitMax = time.Minute
)

// ViewFeed asks for the next page of a view's feed: all rows, then the changed and removed ones.
//
//	[view str, checkpoint str, limit uint, wait uint, consistency]
type ViewFeed struct {
	View       string
	Checkpoint string        // of the page before; "": start with all rows
	Limit      uint64        // of rows and removed keys; 0, or more than FeedRowsMax: that many
	Wait       time.Duration // for a change, if there is none; µs on the wire

	Consistency firn.Consistency
}

func (*ViewFeed) Kind() Kind { return KindViewFeed }

func (m *ViewFeed) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ViewFeed) fields(c *codec) {
	later := c.begin(5)
	c.string(&m.View)
	c.string(&m.Checkpoint)
	c.uint(&m.Limit)
	c.duration(&m.Wait)
	c.consistency(&m.Consistency)
	c.end(later)
}

// FeedPage answers ViewFeed. A key occurs at most once in it.
//
//	[start str, columns array of column, rows array of array of value, removed array of str, checkpoint str,
//	 caught up bool, pending uint, position uint, version uint, total uint, failed uint, gaps,
//	 first truncated str]
type FeedPage struct {
	// Why the feed starts from the beginning with this page. If it is set, discard the rows that you have
	Start FeedStart `json:"start,omitzero" openapi:"enum: [new, other-history, other-version, expired]"`

	Columns []firn.Column `json:"columns"` // `_key`, the view's columns, `_position` and `_partial`
	Rows    [][]any       `json:"rows"`    // New or changed rows, with values as in a SQL result
	Removed []string      `json:"removed"` // Keys that have no row. You may never have had one

	Checkpoint string `json:"checkpoint"`
	CaughtUp   bool   `json:"caught_up"` // After you apply this page, your rows match the view at the page's position
	Pending    uint64 `json:"pending"`   // The number of changes after this page. A row may count several times

	Position firn.Position `json:"position"` // The view's position when the page was read
	Version  uint64        `json:"version"`  // The version of its definition
	Total    uint64        `json:"total"`    // The number of rows in the view
	Failed   uint64        `json:"failed"`   // Rows that are missing because they have failed

	Partial      uint64 `json:"partial"`                // Rows that lack the beginning of a stream
	Keyless      uint64 `json:"keyless"`                // Events that have a rule but no key, and so are in no row
	FirstKeyless string `json:"first_keyless,omitzero"` // A readable description of the first keyless event
	Outdated     bool   `json:"outdated,omitzero"`      // The rows were built by an earlier release, and the node is rebuilding them
	Rounded      bool   `json:"rounded,omitzero"`       // Some rows have lost digits

	// In a view with a key, the first stream whose events were truncated or have expired. Any row may lack such events
	FirstTruncated string `json:"first_truncated,omitzero"`
}

func (*FeedPage) Kind() Kind { return KindFeedPage }

func (m *FeedPage) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *FeedPage) fields(c *codec) {
	later := c.beginWith(11, max(oneIf(m.Partial > 0 || m.Keyless > 0 || m.Outdated || m.Rounded), 2*oneIf(m.FirstTruncated != "")))
	c.string((*string)(&m.Start))
	list(c, &m.Columns, anyNumber, c.column)
	c.sqlRows(&m.Rows)
	list(c, &m.Removed, anyNumber, c.string)
	c.string(&m.Checkpoint)
	c.bool(&m.CaughtUp)
	c.uint(&m.Pending)
	c.position(&m.Position)
	c.uint(&m.Version)
	c.uint(&m.Total)
	c.uint(&m.Failed)
	if later > 0 {
		c.viewGaps(&m.Partial, &m.Keyless, &m.FirstKeyless, &m.Outdated, &m.Rounded)
		later--
	}
	if later > 0 {
		c.string(&m.FirstTruncated)
		later--
	}
	c.end(later)
}

// Gaps returns what the view lacks at Position. They can change with an empty page.
func (m *FeedPage) Gaps() firn.ViewGaps {
	return firn.ViewGaps{
		Failed: m.Failed, Partial: m.Partial, Keyless: m.Keyless, FirstKeyless: m.FirstKeyless,
		FirstTruncated: m.FirstTruncated, Outdated: m.Outdated, Rounded: m.Rounded,
	}
}

// IsEmpty reports whether the page leaves the reader's rows as they are.
func (m *FeedPage) IsEmpty() bool { return m.Start == "" && len(m.Rows) == 0 && len(m.Removed) == 0 }

// FeedStart is a reason for a feed to start with all rows.
type FeedStart string

// The reasons.
const (
	FeedNew          FeedStart = "new"
	FeedOtherHistory FeedStart = "other-history"
	FeedOtherVersion FeedStart = "other-version"
	FeedExpired      FeedStart = "expired"
)

// Explain returns the reason for people.
func (s FeedStart) Explain() string {
	switch s {
	case FeedNew:
		return "there is no checkpoint"
	case FeedOtherHistory:
		return "the checkpoint is from another history: the store was restored, or is a different store"
	case FeedOtherVersion:
		return "the view has another version"
	case FeedExpired:
		return "the checkpoint is too old, or from another node, an earlier build or other permissions"
	}
	return string(s)
}
