package dryrun

import (
	"fmt"
	"strings"
)

// FindingKind says what a [Finding] is about. Programs read these words.
type FindingKind string

// The kinds of findings.
const (
	Rows      FindingKind = "rows"      // of a view
	States    FindingKind = "states"    // of a fold
	Past      FindingKind = "past"      // of a view or a fold, whose rows or states stay the same today
	Broken    FindingKind = "broken"    // streams that break a constraint, or will take no appends
	Total     FindingKind = "total"     // of a conserved quantity
	Upcast    FindingKind = "events"    // as readers get them
	Rollback  FindingKind = "rollback"  // events that keep a shape whose steps are removed
	Tags      FindingKind = "tags"      // that are derived
	Misfits   FindingKind = "schema"    // stored events that a schema would refuse
	Schedules FindingKind = "schedules" // pending ones that would fail
	Personal  FindingKind = "personal"  // what an erasure would leave
	Erasure   FindingKind = "erasure"   // what would fail after one
	Snapshots FindingKind = "snapshots" // that cannot be computed again
	Hidden    FindingKind = "hidden"    // events beyond a limit
	Progress  FindingKind = "progress"  // of a group
	Access    FindingKind = "access"    // what users of a role can no longer do
	Unchecked FindingKind = "unchecked" // the effect is unknown

	Protection FindingKind = "protection" // a fold with permanent or constraints changes

	Ineffective FindingKind = "ineffective" // a constraint names something that cannot occur
)

// Finding is one effect of a change.
type Finding struct {
	Kind    FindingKind `json:"kind"`
	Subject string      `json:"subject"` // such as "view pay"
	Harmful bool        `json:"harmful"`
	Text    string      `json:"text"`
	Name    string      `json:"name,omitzero"` // of a harmful one in a plan, for firn apply --accept

	Total   uint64 `json:"total"` // rows, states, events or streams that were looked at
	Changed uint64 `json:"changed"`
	Failed  uint64 `json:"failed"` // only by the change
	Sampled bool   `json:"sampled"`

	Since       *Since       `json:"since,omitempty"`
	Examples    []string     `json:"examples,omitempty"`
	RollForward *RollForward `json:"roll_forward,omitempty"`
}

func (f *Finding) String() string {
	if f.Sampled {
		return fmt.Sprintf("%s, in a sample: %s", f.Subject, f.Text)
	}
	return f.Subject + ": " + f.Text
}

// Count writes a number with its noun.
func Count(n uint64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// doing writes a number with a verb that agrees.
func doing(n uint64, verb string) string { return fmt.Sprintf("%d %s", n, agreeing(n, verb)) }

func agreeing(n uint64, verb string) string {
	if n == 1 {
		return verb + "s"
	}
	return verb
}

// changing writes how many of some things change.
func changing(n, total uint64, noun string) string {
	verb := agreeing(n, "change")
	if total == 1 {
		verb = "changes"
	}
	return fmt.Sprintf("%d of %s %s", n, Count(total, noun), verb)
}

// clip returns as much of a value as fits into an example.
func clip(text string) string {
	const bytesMax = 200
	if len(text) > bytesMax {
		return strings.ToValidUTF8(text[:bytesMax], "") + "…"
	}
	return text
}
