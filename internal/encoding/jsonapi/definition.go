package jsonapi

import (
	"github.com/firndb/firn"
)

// Definition is one version of a fold, an upcaster or a schema.
type Definition struct {
	firn.Definition
	Affected *Affected `json:"affected,omitzero"`
	Group    *Group    `json:"group,omitzero"` // In a list of a group's versions: its settings
}

// DefinitionOf leaves out the class, which is in the path of the request.
func DefinitionOf(d *firn.Definition) Definition {
	out := Definition{Definition: *d}
	out.Class = 0
	return out
}

// Affected is what depends on a change of an upcaster.
//
// What an upcaster change or check affects, limited to what the caller is allowed to see. Omitted if nothing
// is affected.
type Affected struct {
	TagKeys  []string       `json:"tag_keys"` // The tag keys whose rules change
	Types    []string       `json:"types"`    // The types whose matching events change because the renames change
	Untagged []UntaggedForm `json:"untagged"`
	// The keys of the first 100 pending schedules with a condition on these tag keys or types
	Schedules          []string `json:"schedules"`
	ScheduleCount      uint64   `json:"schedule_count"`
	SchedulesUnchecked uint64   `json:"schedules_unchecked"` // The number of pending schedules after the first 10,000, which were not checked
	Groups             []string `json:"groups"`
	NodesDown          []string `json:"nodes_down"` // Nodes that are down, and so prevent the rules from becoming active
	Notes              []string `json:"notes"`      // The same information as readable sentences
}

// UntaggedForm is a stored type and version that lacks a rule for the tags with a key.
//
// A stored type and version that gets no tag with this key, although upcaster steps connect it to the type in
// `like`, which does get the tag.
type UntaggedForm struct {
	Key    string `json:"key"`
	Type   string `json:"type"`
	Schema uint32 `json:"schema"`
	Like   string `json:"like"`
}

// DefinitionList is the definitions of a kind, or the versions of one.
type DefinitionList struct {
	Definitions []Definition `json:"definitions"`
	// In a list of versions: `firn apply` has set or deleted this definition, so an application should not declare it
	Managed bool `json:"managed,omitzero"`
}

// DefineRequest is the body of PUT /v1/definitions/{kind}/{name}.
type DefineRequest struct {
	// The text of a fold or upcaster. For a schema, JSON with `type`, `version`, `schema` and optionally `category`
	Source string      `json:"source"`
	Expect Expectation `json:"expect,omitzero"`
	// The arithmetic for a fold or upcaster whose source does not specify it. By default, an existing definition keeps its
	// setting, and a new definition gets `decimal`
	Numbers firn.Numbers `json:"numbers,omitzero" openapi:"type: string, enum: [decimal, binary]"`
	Force   bool         `json:"force,omitzero"`  // Change the arithmetic even if snapshots that cannot be recomputed depend on it
	Accept  []string     `json:"accept,omitzero"` // The names of the harmful findings and likely mistakes to accept
	// The `fingerprint` of a reviewed plan. It accepts what that plan shows, unless the source or a definition has changed since
	Plan string `json:"plan,omitzero"`
}

// Unaccepted is a harmful finding or a likely mistake.
type Unaccepted struct {
	Name string `json:"name"` // For `accept`
	Text string `json:"text"`
}

// UnacceptedError is the refusal of a change for what its plan has found.
type UnacceptedError struct {
	Err        error
	Unaccepted []Unaccepted
}

func (e *UnacceptedError) Error() string { return e.Err.Error() }
func (e *UnacceptedError) Unwrap() error { return e.Err }

// WithPlan adds to the error of a problem what [Problem.Err] has no field for.
func (p *Problem) WithPlan(err error) error {
	if p.Erasure != nil {
		return &ErasureError{err, p.Erasure.Plan}
	}
	if p.Unaccepted == nil {
		return err
	}
	return &UnacceptedError{err, p.Unaccepted}
}

// ProgressHeader has an interval in a request, and the progress in each interim response.
const ProgressHeader = "Firn-Progress"

// CheckRequest asks for the dry run of a fold or an upcaster.
type CheckRequest struct {
	Source string `json:"source"`
}

// TypesRequest is the body of POST /v1/checks/types.
type TypesRequest struct {
	Category string   `json:"category,omitzero"` // The default is all streams
	Types    []string `json:"types"`
	Written  []string `json:"written,omitzero"` // Types that are about to be appended. They count as stored
}

// TypesCheck answers a [TypesRequest].
type TypesCheck struct {
	Notes []string `json:"notes"`
}

// PlanRequest is the body of POST /v1/checks/plan.
type PlanRequest struct {
	Source string `json:"source"`          // One or more documents, as in a file for firn apply
	Sample bool   `json:"sample,omitzero"` // Compute the effects on a sample, not on every stored event
}

// CheckFailure is an event at which a dry run failed.
type CheckFailure struct {
	Stream   string        `json:"stream"`
	Revision firn.Revision `json:"revision"`
	Position firn.Position `json:"position"`
	Type     string        `json:"type"`
	Reason   string        `json:"reason"`
}

// FoldCheck answers POST /v1/checks/fold.
type FoldCheck struct {
	Streams  uint64         `json:"streams"`
	Events   uint64         `json:"events"`
	Failed   uint64         `json:"failed"`   // The number of streams on which the fold fails
	Failures []CheckFailure `json:"failures"` // The first 100
	// Likely mistakes, such as missing fields, misspelt types or inexact results
	Notes []string `json:"notes,omitempty"`
}

// UpcasterCheck answers POST /v1/checks/upcaster.
type UpcasterCheck struct {
	Events   uint64         `json:"events"`
	Changed  uint64         `json:"changed"`
	Failed   uint64         `json:"failed"`             // Includes events that would fail only after being erased
	Erasable uint64         `json:"erasable,omitempty"` // The number of events that the personal field rules would change
	Types    []TypeCount    `json:"types"`
	Failures []CheckFailure `json:"failures"`         // The first 100
	Samples  []Sample       `json:"samples"`          // One event for each type and version that changes, up to 1 MiB in total
	Groups   []string       `json:"groups,omitempty"` // The consumer groups that receive events that the upcaster applies to
	// Likely mistakes, such as missing fields, misspelt types, no changed event, or an active upcaster that could not be read
	Notes    []string  `json:"notes,omitempty"`
	Affected *Affected `json:"affected,omitzero"`
}

// TypeCount says what an upcaster does to the events of one type and version.
type TypeCount struct {
	Type    string `json:"type"`
	Schema  uint32 `json:"schema"`
	Events  uint64 `json:"events"`
	Changed uint64 `json:"changed"`
	Failed  uint64 `json:"failed"`
}

// Sample is an event before and after upcasting.
type Sample struct {
	Before Event `json:"before"`
	After  Event `json:"after"`
}
