package firn

import (
	"context"
	"fmt"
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
	// for each view, events, schedules, scheduled_events and parked_events.
	//
	// Errors: ErrInvalid for a fault in the statement, with its place; ErrNotFound for an
	// unknown table; ErrForbidden; ErrTooLarge and ErrTimeout, which name the limit;
	// ErrUnavailable, with the progress, while a view is first built; ErrBusy; ErrProgram if
	// an event that is missing from a view could change the answer, or with q.FailOnWarning for a warning;
	// ErrBeforeStore.
	SQL(ctx context.Context, q SQLQuery) (SQLResult, error)

	// WatchSQL yields the answer, and yields it again whenever it has changed, at most five
	// times a second. It ends with ctx, or with an error. q.At must be zero. It begins with
	// ErrBusy if the node has reached its limit on watches.
	//
	// If a failure rules out a newer answer, it answers as of the last position, with [WarnIncomplete].
	// Where it cannot, it yields the ErrProgram: discard the rows. If the loop continues, so does the watch.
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
	Name     string   `json:"name"`
	Follows  []string `json:"follows"`  // The prefixes of the streams that it folds, such as `permit-`
	Columns  []Column `json:"columns"`  // The columns of the version that serves queries, or else of the one that is being built
	History  bool     `json:"history"`  // Whether the view keeps earlier versions of its rows
	Version  uint64   `json:"version"`  // The definition version that serves queries, or 0 if no version does yet
	Position Position `json:"position"` // The position up to which that version has processed events
	Lag      uint64   `json:"lag"`      // How many positions the view is behind this node's head position
	Rows     uint64   `json:"rows"`
	Failed   uint64   `json:"failed"` // Rows that were removed because an event failed, and events whose key could not be computed

	Building *ViewBuild `json:"building,omitzero"` // nil if no version is being built
	Trouble  string     `json:"trouble,omitzero"`  // Why the view is not making progress on this node

	Partial      uint64 `json:"partial" wire:"11.0"`                // Rows that lack the beginning of a stream
	Keyless      uint64 `json:"keyless" wire:"11.1"`                // Events that have a rule but no key, and so are in no row
	FirstKeyless string `json:"first_keyless,omitzero" wire:"11.2"` // A readable description of the first keyless event
	Outdated     bool   `json:"outdated,omitzero" wire:"11.3"`      // The rows were built by an earlier release, and the node is rebuilding them
	_            bool   `wire:"11.4,optional"`

	// The first stream whose events were truncated or have expired, if `partial` may not count all rows that lack such events
	FirstTruncated string `json:"first_truncated,omitzero" wire:"14,optional"`

	// The size on this node's disk, including earlier row versions, indexes and any version that is being built. It is not
	// set until the node has begun to build the view
	Bytes uint64 `json:"bytes,omitzero" wire:"optional"`

	// How long the view keeps earlier row versions, such as `12h0m0s`. It is not set if there is no limit
	Retention time.Duration `json:"retention,omitzero" openapi:"type: string" wire:"optional"`

	// The view is folding rows again after a deletion, erasure or expiry, and its queries wait
	Refolding bool `json:"refolding,omitzero" wire:"optional"`
}

// Gaps returns what the view lacks.
func (v *View) Gaps() ViewGaps {
	return ViewGaps{
		Failed: v.Failed, Partial: v.Partial, Keyless: v.Keyless, FirstKeyless: v.FirstKeyless,
		FirstTruncated: v.FirstTruncated, Outdated: v.Outdated,
	}
}

// ViewBuild is the progress of a version that is being built.
//
// The version that will serve queries once its position reaches the head position.
type ViewBuild struct {
	Version  uint64   `json:"version"`
	Position Position `json:"position"` // The position up to which it has processed events
	Head     Position `json:"head"`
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
	Key      string   `json:"key,omitzero"` // The row's key. It is not set if the key could not be computed
	Stream   string   `json:"stream"`
	Revision Revision `json:"revision"`
	Position Position `json:"position"`
	Type     string   `json:"type"`
	Reason   string   `json:"reason"`
}

// ViewCheck is what trying a definition has found.
type ViewCheck struct {
	Name            string        `json:"name"`
	Events          uint64        `json:"events"`
	Complete        bool          `json:"complete"` // All events were folded within the limits on time and disk space
	Rows            uint64        `json:"rows"`
	Failed          uint64        `json:"failed"`               // Includes rows that would fail once personal fields are erased
	Failures        []ViewFailure `json:"failures"`             // The first ten
	LargestKey      string        `json:"largest_key,omitzero"` // The key of the row with the largest state
	LargestBytes    uint64        `json:"largest_bytes"`
	EventsPerSecond uint64        `json:"events_per_second"`
	Warnings        []string      `json:"warnings"`
	Partial         uint64        `json:"partial" wire:"10.0"` // Rows that lack the beginning of a stream
	Keyless         uint64        `json:"keyless" wire:"10.1"` // Events that have a rule but no key, and so are in no row
	// The disk space that the view would use on each node. It is extrapolated unless the check is complete
	EstimatedBytes uint64   `json:"estimated_bytes,omitzero" wire:"optional"`
	Notes          []string `json:"notes,omitzero" wire:"optional"` // Advice that does not point to a likely mistake
}

// ViewGaps counts what makes a view incomplete.
type ViewGaps struct {
	Failed  uint64 // rows that a failing event has removed, and events whose key has failed
	Partial uint64 // rows with events of a stream whose beginning is hidden
	Keyless uint64 // events that have a rule, but are in no row because their key is null

	FirstKeyless string // names the first of these for people, as in "loan-1/1 @2 Returned"

	// FirstTruncated is the stream of the earliest event that was truncated or has expired. It is set if
	// the rows that lack such events are not known, so that Partial may not count them.
	FirstTruncated string

	Outdated bool // an earlier release has folded the rows, and they are not yet built again
}

// Warnings describes the gaps to somebody who is shown the view, or what it has, despite them.
func (g ViewGaps) Warnings(view string) (all []SQLWarning) {
	warn := func(kind SQLWarningKind, format string, args ...any) {
		all = append(all, SQLWarning{Kind: kind, Message: fmt.Sprintf(format, args...)})
	}
	if g.Failed > 0 {
		warn(WarnIncomplete, "the view %s leaves out %s; firn view failures %s says why", view, counted(g.Failed, "failed row"), view)
	}
	if g.Partial > 0 || g.FirstTruncated != "" {
		warn(WarnPartialRows, "the view %s %s. If its rules do not need those events, define it with partial: accept", view, g.removedEvents())
	}
	if g.Keyless > 0 {
		warn(WarnIncomplete, `the view %s leaves out %s with a rule but no key, first %s; give such events a key, or end the key with "// empty" to skip them`,
			view, counted(g.Keyless, "event"), g.FirstKeyless)
	}
	return all
}

// removedEvents says which rows lack events that were removed.
func (g ViewGaps) removedEvents() string {
	marked := "has " + counted(g.Partial, "partial row") + ", folded without a stream's truncated, deleted or expired events; the column _partial says which"
	switch {
	case g.FirstTruncated == "":
		return marked
	case g.Partial == 0:
		return "lacks the truncated or expired events of some streams, first " + g.FirstTruncated + ", and the column _partial cannot say in which rows"
	}
	return marked + ". Other rows may lack the events of such streams too, first " + g.FirstTruncated
}

func counted(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
