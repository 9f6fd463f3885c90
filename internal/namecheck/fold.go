package namecheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/schematype"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/snapshot"
)

// StateOf returns what the states of a fold can have; nil for a nil fold.
func StateOf(fold *snapshot.Declared) *jq.Shape {
	if fold == nil {
		return nil
	}
	return withRules(initialOf(fold), fold)
}

func initialOf(fold *snapshot.Declared) *jq.Shape {
	shape := &jq.Shape{}
	initial, _ := jq.Decode(fold.Initial()) // it was parsed
	shape.AddValue(initial)
	return shape
}

func withRules(shape *jq.Shape, fold *snapshot.Declared) *jq.Shape {
	shape.Open = shape.Open || fold.Merges()
	for _, p := range fold.Programs() {
		shape.AddResults(p)
	}
	return shape
}

// RulesOf returns the jq rules of a fold. what begins their names, as in "the rule".
func RulesOf(what string, fold *snapshot.Declared) (all []*Expression) {
	state := StateOf(fold)
	for _, typ := range append(fold.Types(), "") { // no rule has that type, so it gets the one for all others
		program := fold.Program(&firn.Event{Type: typ})
		if program == nil {
			continue
		}
		name := what + " for " + typ
		if typ == "" {
			name += `"*"`
		}
		all = append(all, &Expression{
			Name: name, Program: program, State: state, Fold: fold, At: []string{cmp.Or(typ, "*"), program.String()}, ruleType: typ,
			RunsOn: func(e *firn.Event) bool { return fold.Program(e) == program },
		})
	}
	return all
}

// ConstraintsOf returns the constraints of a fold, also those under conserved and unique.
func ConstraintsOf(fold *snapshot.Declared) (all []*Expression) {
	state, beside := StateOf(fold), sync.OnceValue(func() *jq.Shape { return readBy(fold.Programs()) })
	for _, c := range fold.AllConstraints() {
		program, _ := jq.Compile(c.Expression, "$event", "$before") // the fold has compiled it
		all = append(all, &Expression{
			Name: c.Describe(), Program: program, Types: fold.ConstraintTypes(c.Name), State: state, Fold: fold, readBeside: beside,
			At: []string{c.Name, c.Expression},
		})
	}
	return all
}

// ColumnsOf returns the columns of a view, which read the states of a fold.
func ColumnsOf(fold *snapshot.Declared, columns []string) (all []*Expression) {
	state := StateOf(fold)
	undeclared := fieldsBeside(state, columns)
	for _, name := range columns {
		if name == "_tenant" { // it comes from the stream's name
			continue
		}
		all = append(all, &Expression{
			Name: "the column " + name, State: state, Fold: fold, At: []string{"columns", name},
			forSchemas: []jq.Mention{{Path: []string{name}}}, isField: true, undeclared: undeclared, beside: columns,
		})
	}
	return all
}

// StateFieldsOf returns the top-level fields that the schema of a fold's state declares.
func StateFieldsOf(fold *snapshot.Declared) (all []*Expression) {
	schema, err := schematype.Parse(fold.StateSchema())
	if err != nil { // it has none, or one that is refused elsewhere
		return nil
	}
	var names []string
	for _, option := range schema.Alternatives() {
		for _, field := range option.Fields {
			if field.Type.Kind != schematype.Never {
				names = append(names, field.Name)
			}
		}
	}
	state := StateOf(fold)
	undeclared := fieldsBeside(state, names)
	for _, name := range union(names, nil) {
		all = append(all, &Expression{
			Name: "the schema under state", State: state, Fold: fold, At: []string{"state", name},
			verb: "declares", forSchemas: []jq.Mention{{Path: []string{name}}}, isField: true, undeclared: undeclared,
		})
	}
	return all
}

// fieldsBeside returns the fields of a state that are not among some.
func fieldsBeside(state *jq.Shape, names []string) []string {
	if state == nil {
		return nil
	}
	fields := maps.Clone(state.Fields)
	for _, name := range names {
		delete(fields, name)
	}
	return keysOf(fields)
}

// MissedFields has a note for each field that only the rules of a fold have, while a similar one under
// initial never changes. Whatever reads that one sees no effect of the rule.
func MissedFields(fold *snapshot.Declared) (notes []string) {
	initial, set := initialOf(fold), withRules(&jq.Shape{}, fold)
	if set.IsOpen() {
		return nil
	}
	constant := slices.DeleteFunc(slices.Collect(maps.Keys(initial.Fields)), func(name string) bool { return set.Fields[name] != nil })
	for _, name := range slices.Sorted(maps.Keys(set.Fields)) {
		if near := spelling.Mistyped(name, constant); near != "" && initial.Fields[name] == nil && !spelling.DifferInNumber(name, near) {
			notes = append(notes, fmt.Sprintf("a rule sets %s, and none sets %s under initial; did you mean %[2]s? (if the name is right, add it to initial)", jq.FieldSuffix(name), jq.FieldSuffix(near)))
		}
	}
	return notes
}
