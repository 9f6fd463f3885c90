package dryrun

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/jq"
)

// Evidence is what the stored events show of a change to a fold with constraints.
type Evidence struct {
	Whole bool // every event was read

	// Same says that no state differs, today or in the past, except by fields that the old fold never reads.
	Same bool

	// Types has those of the events that are upcast, or get another rule, under each of their names.
	Types map[string]*TypeEvidence

	mu            sync.Mutex
	before, after *Follower
	reads         jq.Reads // of the old fold
	readsOther    bool     // it would read something else in some current state
	checks        []eventCheck
	absent        map[string]bool // types that the store lacks, if only a sample was read
	differs       bool            // some event is applied in another way
}

// TypeEvidence is the part of [Evidence] for one type, or for the rule "*".
type TypeEvidence struct {
	Rules map[[2]string]bool // that its events get before and after, where either is under this name

	// Escapes says that the constraints see some event differently, or that one which is appended under
	// its new name would miss its rule or a constraint.
	Escapes bool
}

// HasNoEvents reports whether no stored event has a type whose rule changes.
func (v *Evidence) HasNoEvents(typ string) bool {
	return v.Types[typ] == nil && (v.Whole || v.absent[typ])
}

// ReadsAlike reports whether the old fold reads the same in two decoded states.
func (v *Evidence) ReadsAlike(was, is any) bool { return maps.Equal(v.reads.Of(was), v.reads.Of(is)) }

// MayRead reports whether a rule or a constraint of the old fold may depend on a field of the state.
func (v *Evidence) MayRead(field string) bool { return v.reads.Within(field) }

// keepsVerdicts reports whether the old constraints give the same results as before, for all streams.
func (v *Evidence) keepsVerdicts() bool {
	escapes := func(t *TypeEvidence) bool { return t.Escapes }
	return v != nil && v.Same && (v.Whole || !v.differs) && !slices.ContainsFunc(slices.Collect(maps.Values(v.Types)), escapes)
}

// newEvidence returns nil unless before is a fold with constraints.
func newEvidence(before, after *Follower) *Evidence {
	if before == nil || before.Class != firn.FoldDefinition || !before.Fold.Constrained() {
		return nil
	}
	v := &Evidence{Types: map[string]*TypeEvidence{}, before: before, after: after, reads: before.Fold.Reads(), absent: map[string]bool{}}
	for _, c := range before.Fold.Constraints() {
		v.checks = append(v.checks, eventCheckOf(c.Expression, before.Fold.ConstraintTypes(c.Name)))
	}
	return v
}

// eventCheck is how a constraint depends on an event.
type eventCheck struct {
	types []string // nil: all
	reach jq.Reach // into $event
}

// forOneType matches a condition that holds for all types but one. A pipe or a comma would bind less tightly.
var forOneType = regexp.MustCompile(`^\$event\.type != "([^"\\]+)" or ([^|,]+)$`)

func eventCheckOf(expression string, types []string) eventCheck {
	c := eventCheck{types: types}
	if found := forOneType.FindStringSubmatch(expression); found != nil && types == nil {
		c.types, expression = found[1:2], found[2]
	}
	if p, err := jq.Compile(expression, "$event", "$before"); err != nil {
		c.reach.Whole = true
	} else if event := p.Named("$event"); event != nil {
		c.reach.Include(event)
	}
	return c
}

// add takes a stored event as both sides get it.
func (v *Evidence) add(stored, was, is *firn.Event, alike bool) {
	isUpcast := func(e *firn.Event) bool { return e.Schema != stored.Schema || e.Type != stored.Type }
	upcast := isUpcast(was) || isUpcast(is)
	if alike && !upcast {
		return
	}
	nameBefore, nameAfter := v.before.ruleName(was), v.after.ruleName(is)
	lacksRule := was.Type != is.Type && nameAfter != v.after.ruleName(&firn.Event{Type: is.Type})
	escapes := !alike && (lacksRule || slices.ContainsFunc(v.checks, func(c eventCheck) bool { return !c.seesSame(was, is) }))
	v.mu.Lock()
	defer v.mu.Unlock()
	v.differs = v.differs || !alike
	for _, name := range slices.AppendSeq(slices.AppendSeq([]string{nameBefore, nameAfter}, was.Types()), is.Types()) {
		t := v.Types[name]
		if t == nil {
			t = &TypeEvidence{Rules: map[[2]string]bool{}}
			v.Types[name] = t
		}
		t.Escapes = t.Escapes || escapes
		if name == nameBefore || name == nameAfter {
			t.Rules[[2]string{v.before.On[nameBefore], v.after.On[nameAfter]}] = true
		}
	}
}

// seesSame reports whether the constraint does the same for two shapes of an event.
func (c *eventCheck) seesSame(was, is *firn.Event) bool {
	isNamed := func(typ string) bool { return slices.Contains(c.types, typ) }
	if c.types != nil && !slices.ContainsFunc(slices.Collect(was.Types()), isNamed) {
		return true
	}
	losesType := was.Type != is.Type && (c.reach.Member("type") != nil || c.types != nil && !isNamed(is.Type))
	if losesType || c.reach.Member("schema") != nil && was.Schema != is.Schema {
		return false
	}
	data := c.reach.Member("data")
	if data == nil || string(was.Data) == string(is.Data) {
		return true
	}
	wasData, errWas := jsonvalue.Decode(was.Data)
	isData, errIs := jsonvalue.Decode(is.Data)
	return errWas == nil && errIs == nil && sameWithin(data, wasData, isData)
}

func sameWithin(reach *jq.Reach, was, is any) bool {
	wasObject, wasAnObject := was.(map[string]any)
	isObject, isAnObject := is.(map[string]any)
	if reach.Whole || !wasAnObject || !isAnObject {
		return jsonvalue.Equal(was, is)
	}
	return !slices.ContainsFunc(reach.Members, func(m jq.Member) bool { return !sameWithin(&m.Reach, wasObject[m.Name], isObject[m.Name]) })
}

// finishEvidence draws the conclusions of a replay.
func (c *comparison) finishEvidence(ctx context.Context, t *tally, sampled bool) error {
	v, read := t.evidence, t.evidence.reads.Names()
	isRead := func(path string) bool {
		return slices.Contains(read, path[strings.LastIndex(path, ".")+1:])
	}
	hasRead := v.readsOther || slices.ContainsFunc(slices.Collect(maps.Keys(t.past.added)), isRead)
	v.Whole, v.Same = !sampled, t.changed+t.removed+t.failed+t.past.rows == 0 && !hasRead
	if c.Evidence == nil {
		c.Evidence = map[string]*Evidence{}
	}
	c.Evidence[t.after.Name] = v
	if category := t.after.Fold.Category(); sampled && v.Same && !c.stepsChange(category) {
		return c.findAbsentTypes(ctx, v, category)
	}
	return nil
}

// findAbsentTypes looks up the types whose rules change, because a sample may miss them.
func (c *comparison) findAbsentTypes(ctx context.Context, v *Evidence, category string) error {
	for _, typ := range slices.Concat(v.before.Types, v.after.Types) {
		if v.before.On[typ] == v.after.On[typ] || v.Types[typ] != nil {
			continue
		}
		v.absent[typ] = true
		for _, err := range c.store.Read(ctx, c.query(firn.Query{Category: category, Match: firn.Match{{Types: []string{typ}}}, Limit: 1, Raw: true})) {
			if err != nil {
				return err
			}
			v.absent[typ] = false
		}
	}
	return nil
}
