package sqlrewrite

import (
	"fmt"
	"slices"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// form is how SQLite holds the numbers of an expression. sqlfunc/form.go describes them.
type form uint8

const (
	nativeForm form = iota // integers and reals
	longForm               // these, or long numbers: SQLite knows which are equal, but not their order

	// Only columns have the others. An expression that reads one converts it to longForm, unless its
	// user keeps it as it is.
	keyForm   // keys alone: SQLite knows their order too
	mixedForm // any of those
	itemForm  // a column of json_each
)

// reading is the conversion of an expression, which the expression around it can take back.
type reading struct {
	form form // without it
	kept bool
}

// converted converts an expression's value unless it is kept.
func (r *rewriter) converted(e ast.Node, from form, w wrapper) {
	r.readings[e] = &reading{form: from}
	r.edits = append(r.edits, edit{Span: spanOf(e), wrapper: w, dropped: &r.readings[e].kept})
}

// read returns the value of an expression that repeats a column.
func (r *rewriter) read(e ast.Node, v value) value {
	delete(r.readings, e) // from an earlier walk
	if v.form == keyForm || v.form == mixedForm {
		r.converted(e, v.form, call(sqlfunc.Value))
		v.form = longForm
	}
	return v
}

// rawForm returns the form that an expression has if it is kept.
func (r *rewriter) rawForm(o operand) form {
	if read := r.readings[inner(o.node)]; read != nil && o.conversion == (wrapper{}) {
		return read.form
	}
	return o.form
}

// keep is for a user of an expression that reads numbers in any form.
func (r *rewriter) keep(n ast.Node) {
	if read := r.readings[inner(n)]; read != nil {
		read.kept = true
	}
}

// keepKeys leaves a column of keys as it is, so that SQLite can use its index. It reports whether it is one.
func (r *rewriter) keepKeys(o operand) bool {
	if r.rawForm(o) != keyForm {
		return false
	}
	r.keep(o.node)
	return true
}

func inner(n ast.Node) ast.Node {
	if e, ok := n.(ast.Expr); ok {
		return unparenthesized(e)
	}
	return n
}

// plain prepares a value for a function or an operator of SQLite, which would misread a long number.
func (r *rewriter) plain(n ast.Node, v value) {
	if v.form != nativeForm && !r.wantDigits(n, someDigits) {
		r.wrap(n, call(sqlfunc.Plain))
	}
}

// sortKey prepares a term by which rows are sorted.
func (r *rewriter) sortKey(term ast.Expr, v value) {
	if v.form != nativeForm && !r.keepKeys(operand{value: v, node: term}) {
		r.wrap(term, call(sqlfunc.Key))
	}
}

// sortColumn prepares a result column by which rows are sorted. Its values are those of v.
func (r *rewriter) sortColumn(c *field, v value) {
	r.convertColumn(c, call(sqlfunc.Sortable))
	if v.needsInstant() {
		r.convertColumn(c, byInstant)
	} else if !v.float && !v.collated {
		r.convertColumn(c, wrapper{"(", ") COLLATE " + sqlfunc.ByNumber})
	}
	c.form = mixedForm
}

// extreme prepares min or max, and returns the form of its result.
func (r *rewriter) extreme(args []operand) form {
	areNative, areKeys := true, true
	for _, o := range args {
		areNative, areKeys = areNative && o.form == nativeForm, areKeys && r.rawForm(o) == keyForm
	}
	for _, o := range args {
		if areKeys {
			r.keep(o.node)
		} else if !areNative {
			r.wrap(o.node, call(sqlfunc.Sortable))
		}
	}
	switch {
	case areKeys:
		return keyForm
	case areNative:
		return nativeForm
	}
	return mixedForm
}

// compareForms brings operands into forms that SQLite compares rightly. It leaves columns as they are
// if it can, for their indexes.
func (r *rewriter) compareForms(p purpose, operands []*operand) {
	var someLong, someKeys, keysIndexed, otherColumn, someReal, textColumn bool
	numbers := 0
	for _, o := range operands {
		isKeys := r.rawForm(*o) == keyForm
		someLong, someKeys, keysIndexed = someLong || o.form != nativeForm, someKeys || isKeys, keysIndexed || isKeys && o.indexed
		otherColumn, someReal = otherColumn || o.column && !isKeys, someReal || o.isReal()
		textColumn = textColumn || o.affinity && (o.kind == textKind || o.kind == jsonKind)
		if o.isNumber() || o.kind == dynamicKind || o.kind == unknownKind {
			numbers++
		}
	}
	first := operands[0]
	switch {
	case !someLong || first.isTested:
	case textColumn && (first.affinity || numbers == 1): // with which SQLite compares a number as text
		r.convertLong(operands, func(*operand) wrapper { return call(sqlfunc.Text) })
	case (keysIndexed || someKeys && !otherColumn) && (len(operands) == 2 || r.rawForm(*first) == keyForm):
		r.convertToKeys(operands)
	case someReal:
		r.convertLong(operands, func(*operand) wrapper { return call(sqlfunc.Plain) })
	case p == forEquality:
		r.convertLong(operands, func(*operand) wrapper { return wrapper{} })
	case first.rounds != unrounded && isIntegerColumn(operands[len(operands)-1]), isIntegerColumn(first) && operands[1].rounds != unrounded:
		r.convertLong(operands, func(o *operand) wrapper {
			return wrapper{sqlfunc.Bound + "(", fmt.Sprintf(", %d)", asInteger(o.rounds == roundsUp))}
		})
	case first.rounds != unrounded && first.isNumber() && operands[1].isNumber():
		first.needsCall = true // which is faster than two keys
	case numbers > 1 || slices.ContainsFunc(operands, mayBeEmptyText):
		r.convertToKeys(operands)
	}
}

func isIntegerColumn(o *operand) bool { return o.column && o.isInteger() && o.form == nativeForm }

// mayBeEmptyText recognises the only usual text that SQLite sorts before a long number.
func mayBeEmptyText(o *operand) bool {
	return o.kind == textKind && o.layout == noLayout && (!o.constant || o.is(isEmpty))
}

// convertLong converts the operands that may be long.
func (r *rewriter) convertLong(operands []*operand, by func(*operand) wrapper) {
	for _, o := range operands {
		if o.form > longForm { // a column of a subquery
			o.add(call(sqlfunc.Value))
		}
		if o.form != nativeForm {
			o.add(by(o))
		}
	}
}

func (r *rewriter) convertToKeys(operands []*operand) {
	for _, o := range operands {
		if !r.keepKeys(*o) {
			o.add(call(sqlfunc.Key))
		}
	}
}
