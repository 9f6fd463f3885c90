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

	AllowIncomplete bool `wire:"since=2"` // do not stop while the view lacks an event
	OnlyErasures    bool `wire:"since=2"` // stop, although it may lack none
}

func (*ViewFeed) Kind() Kind { return KindViewFeed }

// FeedPage answers ViewFeed. A key occurs at most once in it.
type FeedPage struct {
	// Why the feed starts from the beginning with this page. If it is set, discard the rows that you have
	Start FeedStart `json:"start,omitzero" openapi:"enum: [new, other-history, other-version, expired, erased, resumed]"`

	Columns []firn.Column `json:"columns"` // `_key`, the view's columns, `_position` and `_partial`
	Rows    [][]any       `json:"rows"`    // New or changed rows, with values as in a SQL result
	Removed []string      `json:"removed"` // Keys that have no row. You may never have had one

	Checkpoint string `json:"checkpoint"`
	CaughtUp   bool   `json:"caught_up"` // After you apply this page, your rows match the view at the page's position
	Pending    uint64 `json:"pending"`   // The number of changes after this page. A row may count several times

	Position firn.Position `json:"position"` // The view's position when the page was read, or that of your rows if the feed has stopped
	Version  uint64        `json:"version"`  // The version of its definition
	Total    uint64        `json:"total"`    // The number of rows in the view
	Failed   uint64        `json:"failed"`   // Rows that are missing because they have failed

	Partial      uint64 `json:"partial" wire:"11.0"`                // Rows that lack the beginning of a stream
	Keyless      uint64 `json:"keyless" wire:"11.1"`                // Events that have a rule but no key, and so are in no row
	FirstKeyless string `json:"first_keyless,omitzero" wire:"11.2"` // A readable description of the first keyless event
	Outdated     bool   `json:"outdated,omitzero" wire:"11.3"`      // The rows were built by an earlier release, and the node is rebuilding them
	_            bool   `wire:"11.4,optional"`

	// In a view with a key, the first stream whose events were truncated or have expired. Any row may lack such events
	FirstTruncated string `json:"first_truncated,omitzero" wire:"optional"`

	// Why the feed has stopped, and what to do. Until the repair, pages only remove erased values, and `pending` is 1 if more follow
	Stopped string `json:"stopped,omitzero" wire:"since=2"`
	// The page is part of a listing that has started while the feed is stopped. That ends with the page whose `pending` is 0
	Erasing bool `json:"erasing,omitzero" wire:"since=2"`
}

func (*FeedPage) Kind() Kind { return KindFeedPage }

// Gaps returns what the view lacks at Position. They can change with an empty page.
func (m *FeedPage) Gaps() firn.ViewGaps {
	return firn.ViewGaps{
		Failed: m.Failed, Partial: m.Partial, Keyless: m.Keyless, FirstKeyless: m.FirstKeyless,
		FirstTruncated: m.FirstTruncated, Outdated: m.Outdated,
	}
}

// IsEmpty reports whether the page leaves the reader's rows as they are.
func (m *FeedPage) IsEmpty() bool {
	return m.Start == "" && !m.Erasing && len(m.Rows)+len(m.Removed) == 0
}

// Err returns an ErrProgram if the feed has stopped, and has delivered all erasures.
func (m *FeedPage) Err() error {
	if m.Stopped == "" || m.Pending > 0 {
		return nil
	}
	return firn.Errorf(firn.ErrProgram, "%s", m.Stopped)
}

// FeedStart is a reason for a feed to start with all rows.
type FeedStart string

// The reasons.
const (
	FeedNew          FeedStart = "new"
	FeedOtherHistory FeedStart = "other-history"
	FeedOtherVersion FeedStart = "other-version"
	FeedExpired      FeedStart = "expired"
	FeedErased       FeedStart = "erased"
	FeedResumed      FeedStart = "resumed"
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
	case FeedErased:
		return "events were erased while the feed is stopped"
	case FeedResumed:
		return "the feed continues after a stop"
	}
	return string(s)
}
