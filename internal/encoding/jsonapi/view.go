package jsonapi

import "github.com/firndb/firn"

// ViewList answers GET /v1/views.
type ViewList struct {
	Views []firn.View `json:"views"`
}

// ViewFailurePage answers GET /v1/views/{name}/failures.
type ViewFailurePage struct {
	Failures []firn.ViewFailure `json:"failures"`
	Next     firn.Position      `json:"next,omitzero"` // If the page is full, send this as `after` for the next page
}

// ViewSuggestion answers GET /v1/views/suggestion.
type ViewSuggestion struct {
	Source string `json:"source"` // A definition in YAML, for PUT /v1/definitions/views/{name}
}
