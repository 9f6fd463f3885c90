package firn

import (
	"context"
	"iter"
	"time"
)

// Views is implemented by stores that keep views and answer SQL. A view is a fold with
// columns. It is defined as a [ViewDefinition], and each node derives its rows.
//
// A view at a position is the fold of those events up to the position that are visible
// now. Only limits on age and count may take effect later, within ten seconds.
type Views interface {
	// SQL answers one SELECT, in SQLite's dialect. Its tables are the views, NAME_history
	// for each view, and events.
	//
	// Errors: ErrInvalid for a fault in the statement, with its place; ErrNotFound for an
	// unknown table; ErrForbidden; ErrTooLarge and ErrTimeout, which name the limit;
	// ErrUnavailable, with the progress, while a view is first built; ErrBusy; ErrProgram if
	// q.Strict is set and a view has failed rows, or q.FailOnWarning and there is a warning;
	// ErrBeforeStore.
	SQL(ctx context.Context, q SQLQuery) (SQLResult, error)

	// WatchSQL yields the answer, and yields it again whenever it has changed, at most five
	// times a second. It ends with ctx, or with the first error. q.At must be zero. It begins with
	// ErrBusy if the node has reached its limit on watches.
	WatchSQL(ctx context.Context, q SQLQuery) iter.Seq2[SQLResult, error]

	// Views describes the views that the caller may query, sorted by name, as the node that
	// is asked has them.
	Views(ctx context.Context, c Consistency) ([]View, error)

	// ViewFailures returns the events at which a view's rows have failed, by position.
	ViewFailures(ctx context.Context, q ViewFailureQuery) ([]ViewFailure, error)

	// RebuildView makes every node build a view again, beside the rows that it has. It
	// adds a version to the definition, with the same source.
	RebuildView(ctx context.Context, name string) (Definition, error)

	// CheckView tries a definition on the stored events for a few seconds, and changes
	// nothing. A faulty source is ErrInvalid.
	CheckView(ctx context.Context, source []byte) (ViewCheck, error)

	// SuggestView returns a definition for a category, made from a sample of its streams.
	// A category without events is ErrNotFound.
	SuggestView(ctx context.Context, category string) ([]byte, error)
}

// View describes a view on one node.
type View struct {
	Name     string
	Follows  []string // the prefixes of the streams that it folds, such as "permit-"
	Columns  []Column // of the version that answers, or else of the one that is being built
	History  bool     // it keeps the earlier versions of its rows
	Version  uint64   // of the definition that answers queries; 0: none does yet
	Position Position // up to which that version has folded
	Lag      uint64   // positions between Position and the node's head
	Rows     uint64
	Failed   uint64 // rows that a failing event has removed, and events whose key has failed

	Building *ViewBuild // the version that will answer next; nil: there is none
	Trouble  string     // why the view makes no progress on this node; "": it does

	Partial, Keyless uint64 // see [ViewGaps]
	FirstKeyless     string
	FirstTruncated   string
	Outdated         bool
	Rounded          bool

	// Bytes is what the view takes on this node's disk, with its past, its indexes and a version that
	// is being built. It is 0 if that is not known: the node or the rows are of an earlier release.
	Bytes uint64

	Retention time.Duration // how long it keeps earlier versions; 0: for ever, if it has a History

	// Refolding says that it is folding rows again whose events were deleted or erased, or have expired.
	// Its queries wait meanwhile.
	Refolding bool
}

// Gaps returns what the view lacks.
func (v *View) Gaps() ViewGaps {
	return ViewGaps{
		Failed: v.Failed, Partial: v.Partial, Keyless: v.Keyless, FirstKeyless: v.FirstKeyless,
		FirstTruncated: v.FirstTruncated, Outdated: v.Outdated, Rounded: v.Rounded,
	}
}

// ViewBuild is the progress of a version that is being built.
type ViewBuild struct {
	Version  uint64
	Position Position // up to which it has folded
	Head     Position // which it has to reach
}

// ViewFailureQuery selects a page of a view's failures.
type ViewFailureQuery struct {
	View  string
	After Position // only failures after this position, for paging
	Limit uint64   // 0, or more than ViewFailuresMax: that many

	Consistency Consistency
}

// ViewFailuresMax is the most failures that one call returns. In a view with each, several rows can
// fail at one event; a page then exceeds its limit by the further failures of its last event.
const ViewFailuresMax = 1000

// ViewFailure is an event at which a row has failed. The row is missing from the view from
// that position on.
type ViewFailure struct {
	Key      string // of the row; "": computing the key has failed
	Stream   string
	Revision Revision
	Position Position
	Type     string
	Reason   string
}

// ViewCheck is what trying a definition has found.
type ViewCheck struct {
	Name     string
	Events   uint64 // that were folded
	Complete bool   // these were all; else the time or the disk space was used up
	Rows     uint64
	Failed   uint64        // also those that would fail once personal fields are erased
	Failures []ViewFailure // the first ten

	LargestKey      string // of the row with the largest state
	LargestBytes    uint64
	EventsPerSecond uint64
	Warnings        []string

	Partial, Keyless uint64 // see [ViewGaps]; Warnings has them in words

	EstimatedBytes uint64 // what [View.Bytes] would be; extrapolated unless Complete, and 0 from an earlier release

	Notes []string // advice that, unlike Warnings, does not point to a likely mistake
}
