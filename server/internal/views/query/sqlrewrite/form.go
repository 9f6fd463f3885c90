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

// keep is for a user of an expression that reads keys and long numbers.
func (r *rewriter) keep(n ast.Node) {
	if read := r.readings[inner(n)]; read != nil && read.form != mixedForm {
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

var byNumber = wrapper{"(", ") COLLATE " + sqlfunc.ByNumber}

// sortable returns a conversion for sorting that keeps the type of each number.
func sortable(v value) wrapper {
	if v.float {
		return call(sqlfunc.Key)
	}
	return call(sqlfunc.Sortable)
}

// sortColumn prepares a result column by which rows are sorted. Its values are those of v.
func (r *rewriter) sortColumn(c *field, v value) {
	r.convertColumn(c, sortable(v))
	if v.needsInstant() {
		r.convertColumn(c, byInstant)
	} else if !v.float && !v.collated {
		r.convertColumn(c, byNumber)
	}
	c.form = mixedForm
}

// extreme prepares min or max, and returns its value.
func (r *rewriter) extreme(f *ast.FuncCall, args []operand) value {
	v, name := anyOf(args), r.nameOfCall(f)
	switch {
	case r.numericExtremes[name]:
		r.usedAsNumber(args...)
		for i := range args {
			if args[i].kind == jsonKind {
				args[i].convert(fromJSON, dynamicKind)
			}
			args[i].convert(call(sqlfunc.ToNumber), dynamicKind) // numberKind would cost a collation
		}
		r.convertOperands(args)
		v = v.asNumber()
	case len(args) == 1:
		e := unparenthesized(f.Args[0])
		r.ordered(e, e, args[0].value)
	default:
		r.compareArguments(forOrder, args)
		v = anyOf(args)
	}
	if v.form = r.extremeForm(args); v.mayBeText() {
		v.extreme = name
	}
	return r.read(f, v)
}

// nameOfCall is the same for equal calls on the same tables, which must have the same result.
func (r *rewriter) nameOfCall(f *ast.FuncCall) string {
	name := []byte(r.spelling(f))
	ast.Walk(f, func(n ast.Node) bool {
		if column := r.resolved[n]; column != nil && column.source != nil {
			name = fmt.Appendf(name, "%p", column.source.ref)
		}
		return true
	})
	return string(name)
}

// usedAsNumber has the min or max that gives a value compare numbers, so that '100' is above '9'. The
// call has been walked by now, so [Rewrite] starts again.
func (r *rewriter) usedAsNumber(operands ...operand) {
	for _, o := range operands {
		if o.extreme != "" {
			r.numericExtremes[o.extreme] = true
		}
	}
}

// extremeForm makes the arguments of min or max sortable, and returns the form of its result.
func (r *rewriter) extremeForm(args []operand) form {
	all, areNative, areKeys := anyOf(args), true, true
	for _, o := range args {
		areNative, areKeys = areNative && o.form == nativeForm, areKeys && r.rawForm(o) == keyForm
	}
	for _, o := range args {
		if areKeys {
			r.keep(o.node)
		} else if !areNative {
			r.wrap(o.node, sortable(all))
		}
	}
	switch {
	case areKeys:
		return keyForm
	case areNative:
		return nativeForm
	case all.isNumber() && !all.float: // of 0.0 and 0, the same one must win as in SQLite
		r.wrap(args[0].node, byNumber)
	}
	return mixedForm
}

// compareForms brings operands into forms that SQLite compares rightly. It leaves columns as they are
// if it can, for their indexes.
func (r *rewriter) compareForms(p purpose, operands []*operand) {
	var someLong, someKeys, otherColumn, someReal, textColumn bool
	numbers := 0
	for _, o := range operands {
		_, isExpression := o.node.(ast.Expr) // and no column of a subquery
		isKeys := r.rawForm(*o) == keyForm
		someLong, someKeys, someReal = someLong || o.form != nativeForm, someKeys || isKeys, someReal || o.isReal()
		otherColumn = otherColumn || o.column && !isKeys && isExpression
		textColumn = textColumn || o.affinity && (o.kind == textKind || o.kind == jsonKind)
		if o.isNumber() || o.kind == dynamicKind || o.kind == unknownKind {
			numbers++
		}
	}
	first := operands[0]
	switch {
	case !someLong || first.isTested:
	case textColumn && (first.affinity || numbers == 1): // with which SQLite compares a number as text
		convertLong(operands, func(*operand) wrapper { return call(sqlfunc.Text) })
	case someReal:
		convertLong(operands, func(*operand) wrapper { return call(sqlfunc.Plain) })
	case someKeys && !otherColumn && (len(operands) == 2 || r.rawForm(*first) == keyForm):
		r.convertToKeys(operands)
	case p == forEquality:
		convertLong(operands, func(*operand) wrapper { return wrapper{} })
	case first.rounds != unrounded && isIntegerColumn(operands[len(operands)-1]), isIntegerColumn(first) && operands[1].rounds != unrounded:
		convertLong(operands, func(o *operand) wrapper {
			return wrapper{sqlfunc.Bound + "(", fmt.Sprintf(", %d)", asInteger(o.rounds == roundsUp))}
		})
	case first.rounds != unrounded && first.isNumber() && operands[1].isNumber():
		first.needsCall = true // which is faster than two keys
	case numbers > 1 || slices.ContainsFunc(operands, mayBeEmptyText):
		r.convertToKeys(operands)
	}
}

// addKeyCondition extends a comparison of a column of keys with another column. That has converted the
// first one, for the other's index. So it is repeated for the first one's:
//
//	paid = n    (_firn_value(paid) = n AND paid = _firn_key(n))
func (r *rewriter) addKeyCondition(e *ast.BinaryExpr, x, y operand) {
	var sides [2]string
	for i, o := range []operand{x, y} {
		other := [...]operand{y, x}[i]
		name, ok := r.repeated(o.node.(ast.Expr))
		switch isKeys := r.rawForm(o) == keyForm; {
		case !ok || !o.column || !o.isNumber() || o.isReal():
			return
		case isKeys && o.indexed && r.rawForm(other) != keyForm:
			sides[i] = name
		case isKeys || r.rawForm(other) != keyForm:
			return
		default:
			sides[i] = sqlfunc.Key + "(" + name + ")"
		}
	}
	r.wrap(e, wrapper{"(", " AND " + sides[0] + " " + e.Op.String() + " " + sides[1] + ")"})
}

func isIntegerColumn(o *operand) bool { return o.column && o.isInteger() && o.form == nativeForm }

// mayBeEmptyText recognises the only usual text that SQLite sorts before a long number.
func mayBeEmptyText(o *operand) bool {
	return o.kind == textKind && o.layout == noLayout && (!o.constant || o.is(isEmpty))
}

// convertLong converts the operands that may be long.
func convertLong(operands []*operand, by func(*operand) wrapper) {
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
