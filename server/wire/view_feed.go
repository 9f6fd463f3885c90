package wire

import (
	"time"

	"github.com/firndb/firn"
)

// The limits of a page of a view's feed.
const (
	FeedRowsMax = 4096
	FeedWaitMax = time.Minute
)

// ViewFeed asks for the next page of a view's feed: all rows, then the changed and removed ones.
type ViewFeed struct {
	View       string
	Checkpoint string        // of the page before; "": start with all rows
	Limit      uint64        // of rows and removed keys; 0, or more than FeedRowsMax: that many
	Wait       time.Duration // for a change, if there is none; µs on the wire

	Consistency firn.Consistency
}

func (*ViewFeed) Kind() Kind { return KindViewFeed }

// FeedPage answers ViewFeed. A key occurs at most once in it.
type FeedPage struct {
	// Start says why the feed starts with this page. The reader must then forget the rows that it
	// has. "": the page continues from the checkpoint.
	Start FeedStart

	Columns []firn.Column // _key, the view's columns, _position and _partial
	Rows    [][]any       // new or changed, with values as in [firn.SQLResult]
	Removed []string      // keys without a row; the reader may never have had one

	Checkpoint string
	CaughtUp   bool   // with this page, the reader's rows are the view at Position
	Pending    uint64 // changes after this page; a row may count several times

	Position firn.Position // of the view when the page was read
	Version  uint64        // of its definition
	Total    uint64        // its rows
	Failed   uint64        // the rows that it lacks, because they have failed

	Partial        uint64 `wire:"11.0"` // see [firn.ViewGaps]
	Keyless        uint64 `wire:"11.1"`
	FirstKeyless   string `wire:"11.2"`
	FirstTruncated string `wire:"optional"`
	Outdated       bool   `wire:"11.3"`
	Rounded        bool   `wire:"11.4,optional"`
}

func (*FeedPage) Kind() Kind { return KindFeedPage }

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
