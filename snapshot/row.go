package snapshot

import (
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/rawjson"
	"github.com/firndb/firn/internal/strictyaml"
)

// ParseRules returns the fold that a definition of another kind has within it, as the
// members initial and on. Either may be nil; without rules every event is merged. Faults
// go to r.
func ParseRules(r *strictyaml.Reader, name string, initial, on *strictyaml.Node) *Declared {
	return ParseRulesWith(r, name, initial, on, firn.DecimalNumbers)
}

// ParseRulesWith is like ParseRules, with the given numbers.
func ParseRulesWith(r *strictyaml.Reader, name string, initial, on *strictyaml.Node, numbers firn.Numbers) *Declared {
	d := &Declared{name: name, numbers: numbers, embedded: true, initial: []byte("{}"), rules: map[string]rule{}, rest: rule{text: merge}}
	if initial != nil {
		d.initial, _ = r.JSON(initial, rawjson.DepthMax)
	}
	if on != nil {
		d.rest = rule{text: ignore}
		d.parseRules(r, on)
	}
	return d
}

// ForColumns returns the same fold for a view. The types of the columns tell it whether strings of
// digits are joined on purpose. lenient is for rules that were written for binary numbers.
func (d *Declared) ForColumns(columns map[string]firn.ColumnType, lenient bool) *Declared {
	adapted := func(r rule) rule {
		if r.program != nil {
			r.program = r.program.ForColumns(columns, lenient)
		}
		return r
	}
	view := *d
	view.rules, view.rest = map[string]rule{}, adapted(d.rest)
	for typ, r := range d.rules {
		view.rules[typ] = adapted(r)
	}
	return &view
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

	// Text returns the state as JSON for [Declared.StartRow]. Step has checked its size.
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
		values[i] = nil
		member := s.tree.Member(names[i].raw)
		if member == nil {
			continue
		}
		switch member.Kind() {
		case rawjson.Bool:
			values[i] = member.Bytes()[0] == 't'
		case rawjson.Number:
			values[i] = json.Number(member.Bytes())
		case rawjson.String:
			values[i] = member.Text()
		case rawjson.Array, rawjson.Object:
			values[i] = json.RawMessage(member.Append(nil))
		}
	}
	return true, false
}

func (s *valueState) Step(ctx context.Context, e *firn.Event) error {
	value, err := s.apply(ctx, e)
	if err == nil {
		s.value = value
	}
	return err
}

func (s *valueState) Text() []byte { return jq.Encode(s.value) }

func (s *valueState) Members(names []MemberName, values []any) (object, null bool) {
	members, object := s.value.(map[string]any)
	for i := range names {
		switch member := members[names[i].text].(type) {
		case []any, map[string]any:
			values[i] = json.RawMessage(jq.Encode(member))
		default:
			values[i] = member
		}
	}
	return object, s.value == nil
}

// RowBytes estimates the memory that a row holds, counted as JSON.
func RowBytes(r Row) int {
	switch r := r.(type) {
	case nil:
		return 0
	case *treeState:
		return r.tree.Size()
	case *valueState:
		return jq.Size(r.value)
	}
	return len(r.Text())
}
