package typegen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/namedquery"
	"github.com/firndb/firn/internal/schematype"
)

// kind is what a client makes of a value.
type kind int

const (
	unknownKind kind = iota
	booleanKind
	integerKind
	longKind // an integer that may exceed 2^53
	floatKind
	decimalKind
	textKind
	timeKind
	dateKind
	uuidKind
	bytesKind
	choiceKind
	listKind
	mapKind
	recordKind
	unionKind
)

// shape is a type that the clients can decode without losing a part of the value.
type shape struct {
	kind     kind
	nullable bool
	values   []string // of a choice
	parts    []shape  // the items of a list or a map; the options of a union, of which the first that fits is taken
	record   *record

	isOpen bool // some object in it may have fields that are not declared
	size   int  // of its text, in shapes
}

// record is the declaration of an object.
type record struct {
	name        string
	description string
	fields      []field
}

type field struct {
	name        string
	description string
	shape       shape
	optional    bool
}

// shapeSizeMax keeps the text of a shape short, however often its schema uses a part twice.
const shapeSizeMax = 200

// unionObjectsMax bounds orderObjects, which compares all pairs.
const unionObjectsMax = 1000

// shaper makes the shapes of one module, and names their records.
type shaper struct {
	names   scope
	pending []*record // that are not yet written, each after those that it uses

	shared   map[*schematype.Type]shape // the targets of references
	declared map[string]*record         // by signature, so that copies of a part of a schema give one record
}

func newShaper(reserved string) *shaper {
	return &shaper{names: newScope(reserved), shared: map[*schematype.Type]shape{}, declared: map[string]*record{}}
}

// takePending returns the records that were made since the last call.
func (s *shaper) takePending() []*record {
	pending := s.pending
	s.pending = nil
	return pending
}

// root returns the shape of an event or a state. If that is a record, it has the name, which is claimed.
func (s *shaper) root(name string, t *schematype.Type) shape {
	if !isRecord(t) {
		return s.of(name+"Value", t)
	}
	sh := s.recordOf(name, t)
	s.pending = append(s.pending, sh.record)
	return sh
}

// isRecord reports whether the declared fields of an object are all that its readers need.
func isRecord(t *schematype.Type) bool {
	return t.Kind == schematype.Object && (t.Others.Kind == schematype.Never || t.Others.Kind == schematype.Unknown && len(t.Fields) > 0)
}

// of takes the name for a record, unless the schema has one.
func (s *shaper) of(name string, t *schematype.Type) shape {
	if t.Name == "" {
		return s.convert(name, t)
	}
	if _, known := s.shared[t]; !known {
		s.shared[t] = s.convert(pascalCase(t.Name), t)
	}
	return s.shared[t]
}

var formatKinds = map[schematype.Kind]map[string]kind{
	schematype.Boolean: {"": booleanKind},
	schematype.Integer: {"": integerKind, "int64": longKind},
	schematype.Number:  {"": decimalKind, "double": floatKind, "float": floatKind},
	schematype.String:  {"": textKind, "date-time": timeKind, "date": dateKind, "uuid": uuidKind},
}

func (s *shaper) convert(name string, t *schematype.Type) shape {
	switch {
	case t.Values != nil:
		return shape{kind: choiceKind, values: t.Values}
	case t.Kind == schematype.Array:
		return containing(listKind, s.of(name+"Item", t.Items))
	case t.Kind == schematype.Union:
		return s.unionOf(name, t.Options)
	case isRecord(t):
		return s.declare(s.recordOf(name, t))
	case t.Kind == schematype.Object && len(t.Fields) == 0:
		return containing(mapKind, s.of(name+"Value", t.Others))
	case t.Kind == schematype.Object:
		return containing(mapKind, shape{})
	}
	return shape{kind: cmp.Or(formatKinds[t.Kind][t.Format], formatKinds[t.Kind][""])}
}

func containing(k kind, parts ...shape) shape {
	sh := shape{kind: k, parts: parts}
	for _, part := range parts {
		sh.isOpen, sh.size = sh.isOpen || part.isOpen, sh.size+part.size+1
	}
	if sh.size > shapeSizeMax && k != unionKind {
		return containing(k, shape{})
	}
	return sh
}

func (s *shaper) recordOf(name string, t *schematype.Type) shape {
	sh := shape{kind: recordKind, record: &record{name: name, description: t.Description}, isOpen: t.Others.Kind == schematype.Unknown}
	for _, f := range t.Fields {
		inner := s.of(name+pascalCase(f.Name), f.Type)
		sh.record.fields = append(sh.record.fields, field{name: f.Name, description: f.Description, shape: inner, optional: !f.Required})
		sh.isOpen = sh.isOpen || inner.isOpen
	}
	return sh
}

// declare gives a record a free name, unless an equal one has been declared under the same.
func (s *shaper) declare(sh shape) shape {
	signature := sh.record.name + sh.record.signature()
	if s.declared[signature] == nil {
		sh.record.name = s.names.claim(sh.record.name)
		s.declared[signature], s.pending = sh.record, append(s.pending, sh.record)
	}
	sh.record = s.declared[signature]
	return sh
}

func (r *record) signature() string {
	var b strings.Builder
	for _, f := range r.fields {
		fmt.Fprintf(&b, " %q %t %s", f.name, f.optional, f.shape.signature())
	}
	return b.String()
}

func (sh shape) signature() string {
	text := fmt.Sprintf("(%d %t %q", sh.kind, sh.nullable, sh.values)
	if sh.record != nil {
		text += sh.record.name
	}
	for _, part := range sh.parts {
		text += part.signature()
	}
	return text + ")"
}

// unionOf puts a string first, because a decimal would also take one with digits.
func (s *shaper) unionOf(name string, options []*schematype.Type) shape {
	of := func(kinds ...schematype.Kind) []*schematype.Type {
		return slices.DeleteFunc(slices.Clone(options), func(t *schematype.Type) bool { return !slices.Contains(kinds, t.Kind) })
	}
	arrays, objects := of(schematype.Array), of(schematype.Object)
	if len(arrays) > 1 {
		arrays = []*schematype.Type{schematype.Of(schematype.Array)}
	}
	if len(objects) > unionObjectsMax || !orderObjects(objects) {
		objects = []*schematype.Type{schematype.Of(schematype.Object)}
	}
	var parts []shape
	for _, t := range slices.Concat(of(schematype.String), of(schematype.Boolean, schematype.Integer, schematype.Number), arrays, objects) {
		if len(objects) > 1 {
			parts = append(parts, s.of(name+tagOf(t), t))
		} else {
			parts = append(parts, s.of(name, t))
		}
	}
	union := parts[0]
	if len(parts) > 1 {
		union = containing(unionKind, parts...)
	}
	union.nullable = len(of(schematype.Null)) > 0
	return union
}

// tagOf returns a word for one option of a union: its constant, or else its first required field.
func tagOf(option *schematype.Type) string {
	if i := slices.IndexFunc(option.Fields, func(f schematype.Field) bool { return len(f.Type.Values) == 1 }); i >= 0 {
		return pascalCase(option.Fields[i].Type.Values[0])
	}
	if i := slices.IndexFunc(option.Fields, func(f schematype.Field) bool { return f.Required }); i >= 0 {
		return pascalCase(option.Fields[i].Name)
	}
	return ""
}

// orderObjects sorts the options of a union, and reports whether no value then fits one before its own.
// That one would drop some of its fields.
func orderObjects(objects []*schematype.Type) bool {
	slices.SortStableFunc(objects, func(a, b *schematype.Type) int { return len(neededFields(b)) - len(neededFields(a)) })
	for i, first := range objects {
		for _, later := range objects[i+1:] {
			if !isRecord(first) || !slices.ContainsFunc(neededFields(first), func(f schematype.Field) bool { return excludes(f, later) }) {
				return false
			}
		}
	}
	return true
}

// neededFields returns those without which a client refuses an object. It takes a missing field for null.
func neededFields(object *schematype.Type) []schematype.Field {
	return slices.DeleteFunc(slices.Clone(object.Fields), func(f schematype.Field) bool {
		return !f.Required || slices.ContainsFunc(f.Type.Alternatives(), func(t *schematype.Type) bool { return t.Kind == schematype.Null || t.Kind == schematype.Unknown })
	})
}

// excludes reports whether no value of an object has a field that fits f.
func excludes(f schematype.Field, object *schematype.Type) bool {
	other := object.Field(f.Name)
	if other == nil {
		return object.Others.Kind == schematype.Never
	}
	areChoices := f.Type.Values != nil && other.Type.Values != nil
	return areChoices && !slices.ContainsFunc(f.Type.Values, func(value string) bool { return slices.Contains(other.Type.Values, value) })
}

var columnKinds = map[firn.ColumnType]kind{
	firn.TextColumn: textKind, firn.IntegerColumn: integerKind, firn.RealColumn: floatKind, firn.DecimalColumn: decimalKind,
	firn.BooleanColumn: booleanKind, firn.TimeColumn: timeKind, firn.BlobColumn: bytesKind,
}

func shapeOf(v namedquery.Value) shape {
	sh := shape{kind: columnKinds[v.Type]}
	if v.IsList {
		sh = containing(listKind, sh)
	}
	sh.nullable = v.Nullable
	return sh
}

// rowOf returns the record for the rows of a query.
func rowOf(name string, q *namedquery.Query) *record {
	r := &record{name: name}
	for _, c := range q.Columns {
		r.fields = append(r.fields, field{name: c.Name, shape: shapeOf(c)})
	}
	return r
}
