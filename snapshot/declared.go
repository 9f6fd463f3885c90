package snapshot

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/jq"
)

// Declared is a fold that is declared in the store. It has a rule for each type
// of event.
type Declared struct {
	name     string
	category string // "": Merge, which applies to every category
	initial  []byte // compact JSON
	rules    map[string]rule
	rest     rule // the rule for all other types
	jq       bool // at least one rule is a jq expression
	exact    bool // see [Declared.Exact]
	numbers  firn.Numbers
	lenient  bool
	embedded bool // in a view, so it has no snapshots

	snapshotProgram []byte // that of [firn.Definition].SnapshotsOf; nil: its own

	stateSchema []byte // nil: none is declared

	permanent   bool
	constraints []constraint // in the order of the definition
	conserved   []constraint // by name
	unique      []constraint // likewise
}

// rule says how events of one type change the state.
type rule struct {
	text    string      // "merge", "ignore", "fail", or a jq expression
	program *jq.Program // nil if text is "merge", "ignore" or "fail"

	// Only in a fold with constraints.
	strict *jq.Program // program as it runs for a new event
	event  *jq.Reach   // what it and the constraints see of $event; nil: nothing
}

// The rules that are not jq expressions.
const (
	merge  = "merge"  // merge the event's data into the state
	ignore = "ignore" // leave the state as it is
	fail   = "fail"   // an event of this type is an error
)

// otherTypes is the name of the rule for all types that have none.
const otherTypes = "*"

// rulesVersion must be raised when the meaning of these rules changes, so that
// older snapshots are not used.
const rulesVersion = 1

// Merge is the built-in fold. It merges each event's data into the state as a
// JSON Merge Patch (RFC 7396), starting with {}. Values keep their text, and
// members the order in which they first came.
var Merge = &Declared{name: "merge", initial: []byte("{}"), rest: rule{text: merge}}

// Name returns the fold's name.
func (d *Declared) Name() string { return d.name }

// Category returns the category whose streams the fold is for; "" for Merge,
// which is for all.
func (d *Declared) Category() string { return d.category }

// Types returns the types of events that have a rule, sorted.
func (d *Declared) Types() []string { return slices.Sorted(maps.Keys(d.rules)) }

// RuleTexts returns the rule for each type as it is written, and under "*" that for all others.
func (d *Declared) RuleTexts() map[string]string {
	texts := map[string]string{otherTypes: d.rest.text}
	for typ, r := range d.rules {
		texts[typ] = r.text
	}
	return texts
}

// Refuses reports whether the rule for a type is "fail".
func (d *Declared) Refuses(typ string) bool { return d.rule(&firn.Event{Type: typ}).text == fail }

// Initial returns the state before the first event.
func (d *Declared) Initial() []byte { return bytes.Clone(d.initial) }

// StateSchema returns the JSON Schema under the key state, or nil. It is not compiled here, and
// changes no state and no version.
func (d *Declared) StateSchema() []byte { return bytes.Clone(d.stateSchema) }

// Merges reports whether some rule is "merge".
func (d *Declared) Merges() bool {
	return d.rest.text == merge || slices.ContainsFunc(d.Types(), func(typ string) bool { return d.rules[typ].text == merge })
}

// Numbers returns how the fold's jq expressions compute; "" for Merge.
func (d *Declared) Numbers() firn.Numbers { return d.numbers }

// Programs returns the rules that are jq expressions, in the order of their types.
func (d *Declared) Programs() (all []*jq.Program) {
	for _, typ := range d.Types() {
		all = append(all, d.rules[typ].program)
	}
	return slices.DeleteFunc(append(all, d.rest.program), func(p *jq.Program) bool { return p == nil })
}

// JSON returns the declaration in its canonical form, which [Parse] accepts.
// Declarations that differ only in formatting, or in the schema of their state, have the same form.
func (d *Declared) JSON() []byte {
	var o jsonline.Object
	o.String("fold", d.name)
	o.String("category", d.category)
	if d.jq && d.numbers == firn.DecimalNumbers {
		o.String("numbers", string(d.numbers))
	}
	d.program(&o)
	d.addProtections(&o)
	return o.Bytes()
}

// program adds the parts that determine what the fold does.
func (d *Declared) program(o *jsonline.Object) {
	o.JSON("initial", d.initial)
	var on jsonline.Object
	for _, typ := range d.Types() {
		on.String(typ, d.rules[typ].text)
	}
	on.String(otherTypes, d.rest.text)
	o.JSON("on", on.Bytes())
}

// Version returns a hash of what the fold does, under which its snapshots are stored. It does not depend
// on the fold's name, nor on [Declared.Exact] and [Declared.Lenient]: a node marks each snapshot with how it
// was computed. Stored snapshots have this value, so it must not change.
func (d *Declared) Version(upcasters []byte) firn.FoldVersion {
	if d.snapshotProgram != nil {
		return d.hashOf(d.snapshotProgram, upcasters)
	}
	return d.hashOf(d.programJSON(), upcasters)
}

// LenientVersion is like Version, but always a hash of the fold's own rules. Moving a lenient fold keeps it.
func (d *Declared) LenientVersion() firn.FoldVersion { return d.hashOf(d.programJSON(), nil) }

// RulesID differs between two folds unless they give the same states, and fail for the same events.
func (d *Declared) RulesID() string {
	id := fmt.Sprintf("%x", d.LenientVersion())
	if d.MayRefuse() {
		id += " checked"
	}
	return id
}

func (d *Declared) hashOf(program, upcasters []byte) firn.FoldVersion {
	runs := ""
	if d.jq {
		runs = jq.Version + d.Programs()[0].InexactVariant()
	}
	return versionOf(fmt.Append(nil, "declared ", rulesVersion), program, []byte(runs), upcasters)
}

// Start returns a State that continues from state; nil: from the initial state.
func (d *Declared) Start(state []byte) (State, error) {
	if state == nil {
		state = d.initial
	}
	if d.jq {
		return d.startValue(state)
	}
	return d.startTree(bytes.Clone(state))
}

// rule returns the rule for an event. One for a name that a renamed event had
// before still works.
func (d *Declared) rule(e *firn.Event) rule {
	for typ := range e.Types() {
		if r, ok := d.rules[typ]; ok {
			return r
		}
	}
	return d.rest
}

// Program returns the rule for an event; nil unless that is a jq expression.
func (d *Declared) Program(e *firn.Event) *jq.Program { return d.rule(e).program }

// HasRule reports whether the fold does anything but ignore an event.
func (d *Declared) HasRule(e *firn.Event) bool { return d.rule(e).text != ignore }
