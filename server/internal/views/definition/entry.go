package definition

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// Entry is an event on its way into a row, or a change of a stream's life, or an erasure.
type Entry struct {
	firn.Event
	Change  bool // the event records such a change
	Gone    bool // a scavenge has removed it; only stream, revision and position are known
	Partial bool // its stream has hidden events

	RouteRounded bool // its key, its items or its memory have lost digits
	reshaped     bool // it is erased, and upcasters have changed its data since

	joined *jq.Joined // by its upcasters; nil: nothing
	Memory *Memory    // of its stream, after it; nil if the view remembers nothing

	memoryBefore *Memory // nil unless remember has a rule for it
}

// Route says into which rows an event goes.
type Route struct {
	Targets []Target // each has another key
	Keyless bool     // a key is null, although the event has a rule
	Failure error    // computing the keys has failed, so there are no targets

	replaces        bool // the event's items are the whole list of its stream; see [ListAfter]
	mayHaveLostList bool // it has no items, but an erasure may have taken them
}

// Target is an event on its way into one row.
type Target struct {
	*Entry
	Key     string
	Ordinal int    // among the targets of the event
	Items   []byte // those of each that have the key, in a form that each.go describes; nil without each

	RowRounded bool     // set by [Plan.ValuesAfter] if the row has lost digits
	inexact    []string // the quotients and roots that its rule has left in the state

	forRule *ruleEvent // may be nil until a rule needs it
}

// ShareRuleEvent makes the later copies of a target decode their event only once.
func (t *Target) ShareRuleEvent() { t.forRule = new(ruleEvent) }
