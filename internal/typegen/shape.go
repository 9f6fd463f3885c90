package typegen

import (
	"cmp"
	"fmt"
	"math/big"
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
	anyIntegerKind // only the schema's bounds do not rule out more than 2^53
	longKind       // an integer that is meant to exceed 2^53
	floatKind
	doubleKind // the nearest double is what each number means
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
	bounds   schematype.Bounds // only if the shaper keeps them

	isOpen bool // readers leave out the other fields of some object in it
	size   int  // of its text, in shapes
}

// record is the declaration of an object.
type record struct {
	name        string
	description string
	fields      []field
	others      otherFields
	isTypeless  bool
}

// otherFields says what readers do with the fields that a record does not declare.
type otherFields int

const (
	refusesOthers otherFields = iota
	ignoresOthers
	keepsOthers
)

func othersOf(object *schematype.Type) otherFields {
	switch {
	case object.Others.Kind == schematype.Never:
		return refusesOthers
	case object.HasOthers || !slices.ContainsFunc(object.Fields, func(f schematype.Field) bool { return !f.IsMentioned }):
		return keepsOthers
	}
	return ignoresOthers
}

type field struct {
	name        string
	description string
	shape       shape
	optional    bool
}

// shapeSizeMax keeps the text of a shape short, however often its schema uses a part twice.
const shapeSizeMax = 200

// shaper makes the shapes of one module, and names their records.
type shaper struct {
	names   scope
	pending []*record // that are not yet written, each after those that it uses

	keepsBounds bool
	mergesLeft  int // fields that unions may still merge for the present root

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
	s.mergesLeft = mergedFieldsMax
	isOther := func(option *schematype.Type) bool { return option.Kind != schematype.Object }
	if t.Kind == schematype.Union && !slices.ContainsFunc(t.Options, isOther) && !orderObjects(slices.Clone(t.Options)) {
		t = s.merged(t.Options)
	}
	if !isRecord(t) {
		return s.of(name+"Value", t)
	}
	sh := s.recordOf(name, t)
	s.pending = append(s.pending, sh.record)
	return sh
}

func (sh shape) isRecordNamed(name string) bool {
	return sh.kind == recordKind && sh.record.name == name
}

// isRecord reports whether a type is an object and not just a map.
func isRecord(t *schematype.Type) bool {
	return t.Kind == schematype.Object && (t.Others.Kind == schematype.Never || len(t.Fields) > 0)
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
	schematype.Integer: {"": anyIntegerKind, "int64": longKind},
	schematype.Number:  {"": decimalKind, "double": doubleKind, "float": doubleKind},
	schematype.String:  {"": textKind, "date-time": timeKind, "date": dateKind, "uuid": uuidKind},
}

func (s *shaper) convert(name string, t *schematype.Type) shape {
	switch {
	case t.Values != nil:
		return shape{kind: choiceKind, values: t.Values}
	case t.Kind == schematype.Array:
		return s.bounded(containing(listKind, s.of(name+"Item", t.Items)), t)
	case t.Kind == schematype.Union:
		return s.unionOf(name, t.Options)
	case isRecord(t):
		return s.declare(s.recordOf(name, t))
	case t.Kind == schematype.Object && !t.IsTypeless:
		return containing(mapKind, s.of(name+"Value", t.Others))
	}
	k := cmp.Or(formatKinds[t.Kind][t.Format], formatKinds[t.Kind][""])
	if k == anyIntegerKind && isSafe(t.Bounds.Minimum, t.Bounds.ExclusiveMinimum) && isSafe(t.Bounds.Maximum, t.Bounds.ExclusiveMaximum) {
		k = integerKind
	}
	return s.bounded(shape{kind: k}, t)
}

// isSafe reports whether one of some bounds is in the range in which a double holds each integer.
func isSafe(bounds ...*big.Rat) bool {
	return slices.ContainsFunc(bounds, func(b *big.Rat) bool { return b != nil && new(big.Rat).Abs(b).Cmp(big.NewRat(1<<53-1, 1)) <= 0 })
}

func (s *shaper) bounded(sh shape, t *schematype.Type) shape {
	if s.keepsBounds {
		sh.bounds = t.Bounds
	}
	return sh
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
	r := &record{name: name, description: t.Description, others: othersOf(t), isTypeless: t.IsTypeless}
	sh := shape{kind: recordKind, record: r, isOpen: r.others == ignoresOthers}
	for _, f := range t.Fields {
		inner := s.of(name+pascalCase(f.Name), f.Type)
		if !f.Required && slices.ContainsFunc(f.Type.Alternatives(), isTypeless) {
			inner.nullable = true // or a null would pass for an absent field
		}
		r.fields = append(r.fields, field{name: f.Name, description: f.Description, shape: inner, optional: !f.Required})
		sh.isOpen = sh.isOpen || inner.isOpen
	}
	return sh
}

func isTypeless(t *schematype.Type) bool { return t.IsTypeless }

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
	fmt.Fprint(&b, r.others, r.isTypeless)
	for _, f := range r.fields {
		fmt.Fprintf(&b, " %q %t %s", f.name, f.optional, f.shape.signature())
	}
	return b.String()
}

func (sh shape) signature() string {
	text := fmt.Sprintf("(%d %t %q %v", sh.kind, sh.nullable, sh.values, sh.bounds)
	if sh.record != nil {
		text += sh.record.name
	}
	for _, part := range sh.parts {
		text += part.signature()
	}
	return text + ")"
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
