package jsonapi

import "github.com/firndb/firn"

// View is a view as one node has it.
type View struct {
	Name     string        `json:"name"`
	Follows  []string      `json:"follows"`
	Columns  []Column      `json:"columns"`
	History  bool          `json:"history"`
	Version  uint64        `json:"version"`
	Position firn.Position `json:"position"`
	Lag      uint64        `json:"lag"`
	Rows     uint64        `json:"rows"`
	Failed   uint64        `json:"failed"`
	Building *ViewBuild    `json:"building,omitzero"`
	Trouble  string        `json:"trouble,omitzero"`

	Partial      uint64 `json:"partial"`
	Keyless      uint64 `json:"keyless"`
	FirstKeyless string `json:"first_keyless,omitzero"`
	Outdated     bool   `json:"outdated,omitzero"`
	Rounded      bool   `json:"rounded,omitzero"`

	FirstTruncated string `json:"first_truncated,omitzero"`
	Bytes          uint64 `json:"bytes,omitzero"`

	Retention Duration `json:"retention,omitzero"`
	Refolding bool     `json:"refolding,omitzero"`
}

// Column is a column of a view.
type Column struct {
	Name string          `json:"name"`
	Type firn.ColumnType `json:"type"`
}

// ColumnOf returns the JSON form of a view's column.
func ColumnOf(c firn.Column) Column { return Column{Name: c.Name, Type: c.Type} }

// ViewBuild is the progress of a version that is being built.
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
	Key      string        `json:"key,omitzero"`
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
	Next     firn.Position `json:"next,omitzero"`
}

// ViewCheck answers POST /v1/checks/view.
type ViewCheck struct {
	Name            string        `json:"name"`
	Events          uint64        `json:"events"`
	Complete        bool          `json:"complete"`
	Rows            uint64        `json:"rows"`
	Failed          uint64        `json:"failed"`
	Failures        []ViewFailure `json:"failures"`
	LargestKey      string        `json:"largest_key,omitzero"`
	LargestBytes    uint64        `json:"largest_bytes"`
	EventsPerSecond uint64        `json:"events_per_second"`
	Warnings        []string      `json:"warnings"`

	Partial uint64 `json:"partial"`
	Keyless uint64 `json:"keyless"`

	EstimatedBytes uint64 `json:"estimated_bytes,omitzero"`

	Notes []string `json:"notes,omitzero"`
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
	Source string `json:"source"`
}
