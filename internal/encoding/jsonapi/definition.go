package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Definition is one version of a fold, an upcaster or a schema.
type Definition struct {
	Name     string        `json:"name"`
	Version  uint64        `json:"version"`
	Position firn.Position `json:"position"`
	Time     time.Time     `json:"time"`
	Actor    string        `json:"actor,omitzero"`
	Source   string        `json:"source"`
	Numbers  firn.Numbers  `json:"numbers,omitzero"`
	Applied  bool          `json:"applied,omitzero"`

	Affected *Affected `json:"affected,omitzero"` // in the answer to a change of an upcaster
}

// Affected is what depends on a change of an upcaster.
type Affected struct {
	TagKeys            []string       `json:"tag_keys"`
	Types              []string       `json:"types"`
	Untagged           []UntaggedForm `json:"untagged"`
	Schedules          []string       `json:"schedules"`
	ScheduleCount      uint64         `json:"schedule_count"`
	SchedulesUnchecked uint64         `json:"schedules_unchecked"`
	Groups             []string       `json:"groups"`
	NodesDown          []string       `json:"nodes_down"`
	Notes              []string       `json:"notes"`
}

// UntaggedForm is a stored type and version that lacks a rule for the tags with a key.
type UntaggedForm struct {
	Key    string `json:"key"`
	Type   string `json:"type"`
	Schema uint32 `json:"schema"`
	Like   string `json:"like"`
}

// DefinitionList is the definitions of a kind, or the versions of one.
type DefinitionList struct {
	Definitions []Definition `json:"definitions"`
	Managed     bool         `json:"managed,omitzero"` // in a list of versions; see [firn.LastApplied]
}

// DefineRequest is the body of PUT /v1/definitions/{kind}/{name}.
type DefineRequest struct {
	Source  string       `json:"source"`
	Expect  Expectation  `json:"expect,omitzero"`
	Numbers firn.Numbers `json:"numbers,omitzero"`
	Force   bool         `json:"force,omitzero"`
	Weaken  bool         `json:"weaken,omitzero"`
}

// CheckRequest asks for the dry run of a fold or an upcaster.
type CheckRequest struct {
	Source string `json:"source"`
}

// PlanRequest is the body of POST /v1/checks/plan.
type PlanRequest struct {
	Source string `json:"source"`
	All    bool   `json:"all,omitzero"`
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
	Failed   uint64         `json:"failed"`
	Failures []CheckFailure `json:"failures"`
	Notes    []string       `json:"notes,omitempty"`
}

// UpcasterCheck answers POST /v1/checks/upcaster.
type UpcasterCheck struct {
	Events   uint64         `json:"events"`
	Changed  uint64         `json:"changed"`
	Failed   uint64         `json:"failed"`
	Erasable uint64         `json:"erasable,omitempty"`
	Types    []TypeCount    `json:"types"`
	Failures []CheckFailure `json:"failures"`
	Samples  []Sample       `json:"samples"`
	Groups   []string       `json:"groups,omitempty"`
	Notes    []string       `json:"notes,omitempty"`
	Affected *Affected      `json:"affected,omitzero"`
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
