package jsonapi

import "github.com/firndb/firn"

// View is a view as one node has it.
type View struct {
	Name     string        `json:"name"`
	Follows  []string      `json:"follows"` // The prefixes of the streams that it folds
	Columns  []Column      `json:"columns"`
	History  bool          `json:"history"`  // Whether the view keeps earlier versions of its rows
	Version  uint64        `json:"version"`  // The definition version that serves queries, or 0 if no version does yet
	Position firn.Position `json:"position"` // The position up to which that version has processed events
	Lag      uint64        `json:"lag"`      // How many positions the view is behind this node's head position
	Rows     uint64        `json:"rows"`
	// Rows that were removed because an event failed, and events whose key could not be computed
	Failed       uint64     `json:"failed"`
	Building     *ViewBuild `json:"building,omitzero"`
	Trouble      string     `json:"trouble,omitzero"`       // Why the view is not making progress on this node
	Partial      uint64     `json:"partial"`                // Rows that lack the beginning of a stream
	Keyless      uint64     `json:"keyless"`                // Events that have a rule but no key, and so are in no row
	FirstKeyless string     `json:"first_keyless,omitzero"` // A readable description of the first keyless event
	Outdated     bool       `json:"outdated,omitzero"`      // The rows were built by an earlier release, and the node is rebuilding them
	Rounded      bool       `json:"rounded,omitzero"`       // Some rows have lost digits. Omitted if false
	// In a view with a key, the first stream whose events were truncated or have expired. Any row may lack such events
	FirstTruncated string `json:"first_truncated,omitzero"`
	// The size on this node's disk, including earlier row versions, indexes and any version that is being built. Omitted if
	// unknown
	Bytes uint64 `json:"bytes,omitzero"`
	// How long the view keeps earlier row versions, such as `12h0m0s`. Omitted if there is no limit
	Retention Duration `json:"retention,omitzero" openapi:"type: string"`
	// The view is folding rows again after a deletion, erasure or expiry, and its queries wait. Omitted if false
	Refolding bool `json:"refolding,omitzero"`
}

// Column is a column of a view.
type Column struct {
	Name string          `json:"name"`
	Type firn.ColumnType `json:"type"`
}

// ColumnOf returns the JSON form of a view's column.
func ColumnOf(c firn.Column) Column { return Column{Name: c.Name, Type: c.Type} }

// ViewBuild is the progress of a version that is being built.
//
// The version that will serve queries once its position reaches the head position.
type ViewBuild struct {
	Version  uint64        `json:"version"`
	Position firn.Position `json:"position"`
	Head     firn.Position `json:"head"`
}

// ViewOf returns a view's JSON form.
func ViewOf(v *firn.View) View {
	columns := make([]Column, len(v.Columns))
	for i, c := range v.Columns {
		columns[i] = ColumnOf(c)
	}
	return View{
		Name: v.Name, Follows: append([]string{}, v.Follows...), Columns: columns, History: v.History,
		Version: v.Version, Position: v.Position, Lag: v.Lag, Rows: v.Rows, Failed: v.Failed,
		Building: (*ViewBuild)(v.Building), Trouble: v.Trouble,
		Partial: v.Partial, Keyless: v.Keyless, FirstKeyless: v.FirstKeyless, Outdated: v.Outdated, Rounded: v.Rounded, Bytes: v.Bytes,
		FirstTruncated: v.FirstTruncated,
		Retention:      Duration(v.Retention),
		Refolding:      v.Refolding,
	}
}

// ViewList answers GET /v1/views.
type ViewList struct {
	Views []View `json:"views"`
}

// ViewFailure is an event at which a row has failed. A [firn.ViewFailure] converts to it.
type ViewFailure struct {
	Key      string        `json:"key,omitzero"` // The row's key. Omitted if the key could not be computed
	Stream   string        `json:"stream"`
	Revision firn.Revision `json:"revision"`
	Position firn.Position `json:"position"`
	Type     string        `json:"type"`
	Reason   string        `json:"reason"`
}

// ViewFailuresOf returns the JSON form of failures. It is never nil.
func ViewFailuresOf(all []firn.ViewFailure) []ViewFailure {
	failures := make([]ViewFailure, len(all))
	for i, f := range all {
		failures[i] = ViewFailure(f)
	}
	return failures
}

// ViewFailurePage answers GET /v1/views/{name}/failures.
type ViewFailurePage struct {
	Failures []ViewFailure `json:"failures"`
	Next     firn.Position `json:"next,omitzero"` // If the page is full, send this as `after` for the next page
}

// ViewCheck answers POST /v1/checks/view.
type ViewCheck struct {
	Name            string        `json:"name"`
	Events          uint64        `json:"events"`
	Complete        bool          `json:"complete"` // All events were folded within the time limit
	Rows            uint64        `json:"rows"`
	Failed          uint64        `json:"failed"`
	Failures        []ViewFailure `json:"failures"`             // The first ten
	LargestKey      string        `json:"largest_key,omitzero"` // The key of the row with the largest state
	LargestBytes    uint64        `json:"largest_bytes"`
	EventsPerSecond uint64        `json:"events_per_second"`
	Warnings        []string      `json:"warnings"`
	Partial         uint64        `json:"partial"` // Rows that lack the beginning of a stream
	Keyless         uint64        `json:"keyless"` // Events that have a rule but no key, and so are in no row
	// The disk space that the view would use on each node. It is extrapolated unless `complete` is true
	EstimatedBytes uint64   `json:"estimated_bytes,omitzero"`
	Notes          []string `json:"notes,omitzero"` // Advice that does not point to a likely mistake
}

// ViewCheckOf returns a check's JSON form.
func ViewCheckOf(c *firn.ViewCheck) ViewCheck {
	return ViewCheck{
		Name: c.Name, Events: c.Events, Complete: c.Complete, Rows: c.Rows, Failed: c.Failed,
		Failures: ViewFailuresOf(c.Failures), LargestKey: c.LargestKey, LargestBytes: c.LargestBytes,
		EventsPerSecond: c.EventsPerSecond, Warnings: append([]string{}, c.Warnings...),
		Partial: c.Partial, Keyless: c.Keyless, EstimatedBytes: c.EstimatedBytes, Notes: c.Notes,
	}
}

// ViewSuggestion answers GET /v1/views/suggestion.
type ViewSuggestion struct {
	Source string `json:"source"` // A definition in YAML, for PUT /v1/definitions/views/{name}
}
