package definition

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/snapshot"
)

// A row holds the values of its latest events, so these are kept few and short.
const (
	assignedFieldsMax = 4
	assignedBytesMax  = 256
	initialBytesMax   = 16 << 10
)

// Additive describes rules under which what an event does to a row does not depend on the row. The row is
// then the total of its events' contributions, and one of them can be removed without the others.
type Additive struct {
	plan    *Plan
	fields  []additiveField // that the rules change; one for each cell of a total
	members []snapshot.MemberName

	initial   map[string]json.RawMessage // nil: it is null
	constants []any                      // the columns of the initial state

	blank    []byte // the state on which a rule shows its contribution
	minuends map[*jq.Program]minuends

	discarding map[*jq.Program]bool // the rules that must succeed on zeros too; see [jq.Effects]
	zeros      []byte               // blank, with 0 for every sum
}

type additiveField struct {
	name    string
	isSum   bool
	column  int // -1: it has none
	typ     firn.ColumnType
	initial past.Cell
}

// minuends is the fields from which a rule subtracts although they begin as null.
type minuends struct {
	names []string
	blank []byte // in which they are 0
}

// newAdditive returns an error that tells users why the rules are not additive.
func newAdditive(p *Plan) (*Additive, error) {
	var declared struct {
		Initial map[string]json.RawMessage
		On      map[string]string
	}
	switch err := json.Unmarshal(p.fold.JSON(), &declared); {
	case err != nil:
		return nil, errors.New("initial is not an object")
	case slices.Contains(slices.Collect(maps.Values(declared.On)), firn.MergeFold):
		return nil, errors.New("a rule merges events")
	case p.Replaces():
		return nil, errors.New("the view has replace")
	case p.comparesZoned:
		return nil, errors.New("a column has a time zone")
	case p.fold.Numbers() != firn.DecimalNumbers:
		return nil, errors.New("its numbers are binary")
	}
	a := &Additive{plan: p, initial: declared.Initial, minuends: map[*jq.Program]minuends{}, discarding: map[*jq.Program]bool{}}
	if err := a.findFields(); err != nil {
		return nil, err
	}
	if err := a.readInitial(); err != nil {
		return nil, err
	}
	var all []string
	for _, f := range a.fields {
		all = append(all, f.name)
	}
	if a.blank, a.zeros = a.blankState(nil), a.blankState(all); slices.Equal(a.blank, a.zeros) {
		a.discarding = nil
	}
	for rule, m := range a.minuends {
		a.minuends[rule] = minuends{m.names, a.blankState(m.names)}
	}
	return a, nil
}

func (a *Additive) findFields() error {
	var sums, assigned []string
	var objects [][]string
	for _, rule := range a.plan.fold.Programs() {
		e, ok := rule.Effects()
		if !ok {
			return fmt.Errorf("the rule %.80q does more than add or assign values of the event", rule)
		}
		sums, assigned, objects = append(sums, e.Sums...), append(assigned, e.Assigned...), append(objects, e.Objects...)
		if e.MayDiscard {
			a.discarding[rule] = true
		}
		if e.Subtracted != nil {
			a.minuends[rule] = minuends{names: e.Subtracted}
		}
	}
	if len(sums) == 0 || !a.plan.fold.Exact() {
		return errors.New("no rule counts or sums")
	}
	if len(distinct(assigned)) > assignedFieldsMax {
		return fmt.Errorf("the rules assign more than %d fields", assignedFieldsMax)
	}
	for _, name := range distinct(sums, assigned, slices.Collect(maps.Keys(a.initial))) {
		f := additiveField{name: name, isSum: slices.Contains(sums, name)}
		if f.column = slices.IndexFunc(a.plan.Columns, func(c Column) bool { return c.Name == name }); f.column >= 0 {
			f.typ = a.plan.Columns[f.column].Type
		}
		isNumeric := slices.Contains([]firn.ColumnType{"", firn.IntegerColumn, firn.DecimalColumn, firn.RealColumn}, f.typ)
		switch isAssigned := slices.Contains(assigned, name); {
		case slices.ContainsFunc(objects, func(kept []string) bool { return !slices.Contains(kept, name) }):
			return fmt.Errorf("a rule drops the field %.64q", name)
		case f.isSum && isAssigned:
			return fmt.Errorf("the rules both add to the field %.64q and assign it", name)
		case f.isSum && !isNumeric:
			return fmt.Errorf("the rules add to the %s column %s", f.typ, name)
		case f.isSum || isAssigned:
			a.fields, a.members = append(a.fields, f), append(a.members, snapshot.NewMemberName(name))
		}
	}
	return nil
}

func distinct(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

func (a *Additive) readInitial() error {
	p := a.plan
	state, err := p.StartRow(nil)
	if err != nil {
		return err
	}
	if len(state.Text()) > initialBytesMax {
		return fmt.Errorf("initial has more than %d bytes", initialBytesMax)
	}
	a.constants = make([]any, len(p.Columns))
	state.Members(p.members, a.constants)
	for i := range p.Columns {
		if a.constants[i], err = p.Columns[i].Value(a.constants[i]); err != nil {
			return fmt.Errorf("initial does not fit the column %s", p.Columns[i].Name)
		}
	}
	members := make([]any, len(a.fields))
	state.Members(a.members, members)
	for i, f := range a.fields {
		if !f.isSum {
			continue
		}
		var ok bool
		if a.fields[i].initial, ok = amountCell(members[i]); !ok {
			return fmt.Errorf("the initial value of the field %.64q is not a number", f.name)
		}
	}
	return nil
}

// blankState has 0 for the named sums, and for those that are never null.
func (a *Additive) blankState(zeros []string) []byte {
	state := map[string]any{}
	for _, f := range a.fields {
		if !f.isSum {
			state[f.name] = unassigned
		} else if f.initial.IsSet || slices.Contains(zeros, f.name) {
			state[f.name] = json.Number("0")
		}
	}
	return jq.Encode(state)
}
