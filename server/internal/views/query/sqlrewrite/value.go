package sqlrewrite

import (
	"cmp"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// kind is the type of an expression. Each kind includes NULL.
type kind uint8

const (
	unknownKind kind = iota // nothing is known, so nothing is converted
	nullKind
	dynamicKind // text or a number, row by row, such as data->>'x'
	textKind
	timeKind
	jsonKind
	blobKind

	// Two numbers together have the later kind.
	booleanKind
	integerKind
	numberKind   // an integer or not, row by row
	fractionKind // not declared as decimal or real: 1.5, or the average of integers
	decimalKind
	realKind
)

var kinds = map[firn.ColumnType]kind{
	firn.TextColumn: textKind, firn.TimeColumn: timeKind, firn.JSONColumn: jsonKind, firn.BlobColumn: blobKind,
	firn.BooleanColumn: booleanKind, firn.IntegerColumn: integerKind, firn.DecimalColumn: decimalKind, firn.RealColumn: realKind,
}

// layout is how a time is written. Times of one layout sort by instant when they sort as text.
type layout uint8

const (
	noLayout       layout = iota // not known to be a time
	storedLayout                 // 2026-03-01T14:30:00.000000Z
	datetimeLayout               // 2026-03-01 14:30:00
	dateLayout                   // 2026-03-01
	anyLayout                    // another, or not the same in all rows
)

// clock says in which zone a time is meant.
type clock uint8

const (
	anyClock clock = iota
	utcClock
	wallClock // a result of local
)

// value is what is known about an expression.
type value struct {
	kind   kind
	layout layout // also of constant text that reads as a time
	clock  clock
	moved  moveSet // the calls of datetime that it may come from
	places int     // that a decimal shows at least

	form     form
	real     bool // it is computed as a real, whatever its kind, as sqrt(net) is
	quotient bool // some of its numbers come from quotients or reals
	cast     bool // some of its numbers come from a cast to decimal
	sized    bool // such a cast gives its places

	loose        bool // some rows may have another kind, as in coalesce(due, 'never')
	float        bool // it is never an integer, although SQLite may hold a whole one as such
	short        bool // it has few places; see scale.go
	summed       bool // it is computed from a sum
	fromArgument bool // with other arguments, it may have another kind

	// How SQLite compares it.
	affinity bool // it converts the other operand to this kind
	collated bool // by a COLLATE of the user
	instant  bool // by the collation of a column of times
	column   bool // it may search an index, if only an automatic one
	indexed  bool // it is a column in an index of its table
	item     bool // a column of json_each, which it never converts

	constant  bool // a literal or a parameter
	content   content
	parameter *ast.BindParam
	origin    *TableColumn // whose values it has
	extreme   string       // names a min or max that has chosen it in the order of texts

	labels       bool        // it is one of several constants that are labels
	extracted    *extraction // that reads it from JSON
	otherNumbers bool        // some come from elsewhere, as in coalesce(data->>'n', 0)
	holdsJSON    bool        // although it is text, as coalesce(attrs, '{}') is
}

func (v value) isNumber() bool  { return v.kind >= booleanKind }
func (v value) isInteger() bool { return v.kind == booleanKind || v.kind == integerKind }

func (v value) isReal() bool { return v.kind == realKind || v.real }

// arithmetic returns how an operation computes that has this result.
func (v value) arithmetic() sqlfunc.Arithmetic {
	switch {
	case v.isReal() || v.isInteger():
		return sqlfunc.Real
	case v.quotient:
		return sqlfunc.Quotients
	}
	return sqlfunc.Exact
}

// numbers describes a column of an answer that has this value.
func (v value) numbers() Numbers {
	return Numbers{
		Encoded: v.form != nativeForm, NeverInteger: v.float, Fractions: v.kind == decimalKind, Real: v.isReal(), Quotients: v.quotient,
		Cast: v.cast, Decimal: v.cast && v.kind == decimalKind, Places: v.places, Sized: v.sized,
	}
}

// isKey reports whether it is the key of a view, which is text even if it was made from a number.
func (v value) isKey() bool { return v.origin != nil && v.origin.Column == "_key" }

// computed returns the value as a function returns it.
func (v value) computed() value {
	v = v.selected()
	v.affinity, v.instant, v.column, v.indexed, v.item = false, false, false, false, false
	return v
}

// selected returns the value as a subquery returns it.
func (v value) selected() value {
	v.constant, v.parameter = false, nil
	return v
}

// either returns a value that is a in some rows, and b in others.
func either(a, b value) value {
	if a.kind > b.kind {
		a, b = b, a
	}
	if a.kind == nullKind && b.kind == nullKind { // all else about a NULL must be forgotten, or it would not settle in a recursion
		return value{kind: nullKind, collated: a.collated || b.collated, fromArgument: dependsOnArgument(a, b)}
	}
	isNumber := b.isNumber() && (a.isNumber() || a.kind == nullKind)
	short := isNumber && a.isShort() && b.isShort() // of other kinds it would not settle in a recursion
	if a.kind == nullKind {
		b.fromArgument = dependsOnArgument(a, b)
		b.instant, b.short = false, short
		return b.selected()
	}
	v := value{
		kind: b.kind, clock: max(a.clock, b.clock), places: max(a.places, b.places), content: a.content & b.content, moved: a.moved | b.moved,
		form: longForm.when(a.form != nativeForm || b.form != nativeForm), real: a.real && b.real,
		quotient: a.quotient || b.quotient || a.isReal() || b.isReal(), cast: a.cast || b.cast, sized: a.sized || b.sized,
		loose: a.loose || b.loose, float: a.float && b.float, short: short, summed: a.summed || b.summed, fromArgument: dependsOnArgument(a, b),
		affinity: a.affinity && b.affinity, collated: a.collated || b.collated, instant: a.instant && b.instant, extreme: cmp.Or(a.extreme, b.extreme),
	}
	bothTimes := a.layout != noLayout && b.layout != noLayout
	if a.layout == b.layout {
		v.layout = a.layout
	} else if bothTimes {
		v.layout = anyLayout
	}
	switch {
	case a.kind == b.kind || a.isNumber() || bothTimes:
	case a.kind == unknownKind || a.kind == blobKind || b.kind == blobKind:
		return value{form: v.form}
	case a.kind == timeKind || b.kind == timeKind:
		v.kind, v.layout, v.loose = timeKind, anyLayout, true
	case a.kind == textKind && b.kind == jsonKind:
		v.kind, v.holdsJSON = textKind, a.is(isJSON) || a.holdsJSON
	default:
		v.kind, v.affinity = dynamicKind, false
	}
	if v.origin = a.origin; v.origin == nil {
		v.origin = b.origin
	}
	if v.kind == dynamicKind {
		v.extracted, v.otherNumbers = unite(a.extracted, b.extracted), a.otherNumbers || b.otherNumbers || b.isNumber()
		mayBeNumeral := a.kind == textKind && !a.isLabel() || b.kind == textKind && !b.isLabel()
		x := v.extracted.root()
		x.besideText = x.besideText || mayBeNumeral && !v.otherNumbers
	}
	v.labels = v.kind == textKind && a.isLabel() && b.isLabel()
	return v
}

// isLabel reports whether a text never spells a number or a boolean.
func (v value) isLabel() bool {
	return v.labels || v.constant && !v.spellsScalar() || v.layout != noLayout
}

// dependsOnArgument reports whether an argument decides the kind of what is made of two values.
func dependsOnArgument(a, b value) bool {
	decides := func(v value) bool { return !v.fromArgument && v.kind != nullKind && !v.isInteger() }
	return (a.fromArgument || b.fromArgument) && !decides(a) && !decides(b)
}

// staticType returns the type of an answer's column that has this value.
func (v value) staticType() firn.ColumnType {
	switch {
	case v.fromArgument:
		return ""
	case v.kind == timeKind && v.layout != storedLayout:
		return firn.TextColumn
	case v.kind == booleanKind && !v.affinity: // only columns are shown as true and false
		return firn.IntegerColumn
	case v.kind == fractionKind:
		return firn.RealColumn
	}
	for typ, k := range kinds {
		if k == v.kind {
			return typ
		}
	}
	return ""
}
