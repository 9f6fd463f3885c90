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

	Partial, Keyless uint64 // see [firn.ViewGaps]
	FirstKeyless     string
	FirstTruncated   string
	Outdated         bool
	Rounded          bool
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
