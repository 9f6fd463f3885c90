package snapshot

import (
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// ParseRules returns the fold that a definition of another kind has within it, as the
// members initial and on. Either may be nil; without rules every event is merged. Faults
// go to r. If the rules have variables beside $event, only [StepWith] can apply them.
func ParseRules(r *strictyaml.Reader, name string, initial, on *strictyaml.Node, numbers firn.Numbers, lenient bool, variables ...string) *Declared {
	d := &Declared{name: name, numbers: numbers, lenient: lenient, embedded: true, initial: []byte("{}"), rules: map[string]rule{}, rest: rule{text: merge}}
	if initial != nil {
		d.initial, _ = r.JSON(initial, rawjson.DepthMax)
	}
	if on != nil {
		d.rest = rule{text: ignore}
		d.parseRules(r, on, variables...)
	}
	return d
}

// ForColumns returns the same fold for a view. The types of the columns tell it whether strings of
// digits are joined on purpose. inherited is for rules that were written for binary numbers.
func (d *Declared) ForColumns(columns map[string]firn.ColumnType, inherited bool) *Declared {
	return d.withRules(func(r rule) rule {
		r.program = r.program.ForColumns(columns, inherited)
		return r
	})
}

// Row is the state of a declared fold, for a caller that looks at some of its members after
// each event. Only one goroutine may use it.
type Row interface {
	// Step is like [State.Apply], but its error is only the reason, without fold and event.
	// An ErrUnavailable, or the end of ctx, is not the event's fault.
	Step(ctx context.Context, e *firn.Event) error

	// Members stores the named members in values: nil, bool, json.Number or string, and for
	// an array or an object its JSON as json.RawMessage. It reports whether the state is an
	// object, and whether it is null.
	Members(names []MemberName, values []any) (object, null bool)

	// Text returns the state as JSON for [Declared.StartRow]. Step has checked its size. In a view
	// with a real column, notes on inexact numbers may follow the JSON.
	Text() []byte
}

// MemberName is the name of a member of a state.
type MemberName struct {
	text string
	raw  rawjson.Name
}

// NewMemberName prepares a name for [Row.Members].
func NewMemberName(name string) MemberName { return MemberName{name, rawjson.NewName(name)} }

// StartRow is like [Declared.Start].
func (d *Declared) StartRow(state []byte) (Row, error) {
	s, err := d.Start(state)
	if err != nil {
		return nil, err
	}
	return s.(Row), nil
}

func (s *treeState) Step(_ context.Context, e *firn.Event) error { return s.apply(e) }

func (s *treeState) Text() []byte { return s.tree.Append(make([]byte, 0, s.last+64)) }

func (s *treeState) Members(names []MemberName, values []any) (object, null bool) {
	if kind := s.tree.Kind(); kind != rawjson.Object {
		return false, kind == rawjson.Null
	}
	for i := range names {
		values[i] = memberValue(s.tree.Member(names[i].raw))
	}
	return true, false
}

func memberValue(member *rawjson.Value) any {
	if member == nil {
		return nil
	}
	switch member.Kind() {
	case rawjson.Bool:
		return member.Bytes()[0] == 't'
	case rawjson.Number:
		return json.Number(member.Bytes())
	case rawjson.String:
		return member.Text()
	case rawjson.Array, rawjson.Object:
		return json.RawMessage(member.Append(nil))
	}
	return nil
}

func (s *valueState) Step(ctx context.Context, e *firn.Event) error { return s.step(ctx, e, nil) }

// StepWith is like [Row.Step], with a value for each variable of the rules. The first is that of
// $event, from [EventFor].
func StepWith(ctx context.Context, r Row, e *firn.Event, values []any) error {
	if s, ok := r.(*valueState); ok {
		return s.step(ctx, e, values)
	}
	return r.Step(ctx, e)
}

func (s *valueState) step(ctx context.Context, e *firn.Event, values []any) error {
	if err := s.apply(ctx, e, values); err != nil {
		return err
	}
	if p := s.fold.rule(e).program; p != nil && p.MaySlice() {
		s.pin(eventBytes(e))
	}
	return nil
}

// pin counts an event of which the state may have kept a slice. A copy of the state frees such
// events. It is made so rarely that its cost depends on their size, not on the state's.
func (s *valueState) pin(bytes int) {
	const pinnedBytesMin = 2 << 10
	s.pinned += bytes
	if s.pinned < pinnedBytesMin || s.pinned < 4*s.value.Size() {
		return
	}
	if copied, err := jq.DecodeState(s.Text()); err == nil { // a computed number can be too long to read
		s.value, s.pinned = copied, 0
	}
}

func (s *valueState) Text() []byte { return s.value.Encode() }

func (s *valueState) Members(names []MemberName, values []any) (object, null bool) {
	for i := range names {
		values[i] = s.value.Field(names[i].text)
	}
	return s.value.IsObject(), s.value.IsNull()
}

// ChangedMember returns one member as [Row.Members] does. It may report false instead, if the member
// is as it was at the last call for that name. A json.RawMessage is valid until the next Step.
func ChangedMember(r Row, name *MemberName) (any, bool) {
	switch r := r.(type) {
	case *valueState:
		return r.value.Changed(name.text)
	case *treeState:
		if r.tree.Kind() != rawjson.Object {
			return nil, true
		}
		if member, changed := r.tree.MergedMember(name.raw); changed {
			return memberValue(member), true
		}
		return nil, false
	}
	var value [1]any
	r.Members([]MemberName{*name}, value[:])
	return value[0], true
}

// RowBytes estimates the memory that a row holds, counted as JSON. It includes the events that
// the row may keep alive.
func RowBytes(r Row) int {
	switch r := r.(type) {
	case nil:
		return 0
	case *treeState:
		return r.tree.Size()
	case *valueState:
		return r.value.Size() + r.pinned
	}
	return len(r.Text())
}
