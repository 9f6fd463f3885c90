package sqlrewrite

import (
	"slices"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// purpose is what a comparison asks. Text that is no number rightly differs from each number, but
// is neither less nor greater.
type purpose uint8

const (
	forEquality purpose = iota
	forOrder
)

var (
	toText   = wrapper{"CAST(", " AS TEXT)"}
	fromJSON = wrapper{sqlfunc.JSONValue + "((", ") -> '$')"}
)

// comparison rewrites one of the six operators.
func (r *rewriter) comparison(e *ast.BinaryExpr, p purpose, s *scope) {
	left, right := r.row(e.X, s), r.row(e.Y, s)
	if len(left.operands) != 1 || len(right.operands) != 1 {
		r.compareRows(p, left, right)
		return
	}
	x, y := left.operands[0], right.operands[0]
	r.checkChain(e, y.value)
	if a, b := r.resolved[x.node], r.resolved[y.node]; a != nil && b != nil && a.source == b.source && x.kind == y.kind {
		x.column, y.column = false, false // no join, so no index is at stake
	}
	r.checkItemsIn(x, y)
	r.checkItemsIn(y, x)
	if needValues(p, x, y) {
		r.checkDifference(p, x.node, x.value, y.value)
		r.checkDifference(p, y.node, y.value, x.value)
		w := call(sqlfunc.Differ)
		if p == forOrder {
			w = r.watch(sqlfunc.Compare)
		}
		r.operatorToCall(e, wrapper{"(", " " + e.Op.String() + " 0)"}.around(w))
		return
	}
	left.operands[0].rounds, right.operands[0].rounds = roundsUp, roundsDown // x <= y
	if e.Op == ast.OpLt || e.Op == ast.OpGe {
		left.operands[0].rounds, right.operands[0].rounds = roundsDown, roundsUp
	}
	r.compareRows(p, left, right)
	if left.operands[0].needsCall { // the conversions fail on other values
		r.operatorToCall(e, wrapper{"(" + sqlfunc.Differ + "(", ") " + e.Op.String() + " 0)"})
	}
	r.addKeyCondition(e, x, y)
	if converts := anyDiffersInLayout([]*operand{&x, &y}); converts || p == forOrder && (r.checkDays(e, s, x, y) || r.checkDays(e, s, y, x)) {
		r.addDayRange(e, x, e.Op, y, s, converts)
	}
}

func (r *rewriter) between(e *ast.BetweenExpr, s *scope) {
	rows := []row{r.row(e.X, s), r.row(e.Lo, s), r.row(e.Hi, s)}
	if slices.ContainsFunc(rows, func(side row) bool { return len(side.operands) != 1 || side.operands[0].collated }) {
		r.compareRows(forOrder, rows...)
		return
	}
	x, low, high := rows[0].operands[0], rows[1].operands[0], rows[2].operands[0]
	hasNumber := low.isNumber() || high.isNumber()
	if !hasNumber && (needValues(forOrder, x, low) || needValues(forOrder, x, high)) {
		r.betweenToCall(e)
		return
	}
	rows[1].operands[0].rounds, rows[2].operands[0].rounds = roundsUp, roundsDown
	r.compareRows(forOrder, rows...)
	if converts := anyDiffersInLayout([]*operand{&x, &low, &high}); !e.Not && (converts || r.checkDays(e, s, x, low, high)) {
		r.addDayRange(e, x, ast.OpGe, low, s, converts)
		r.addDayRange(e, x, ast.OpLe, high, s, converts)
	}
}

// betweenToCall turns "x NOT BETWEEN a AND b" into "(NOT function(x , a , b))".
func (r *rewriter) betweenToCall(e *ast.BetweenExpr) {
	r.replace(ast.Span{Start: e.X.End(), Stop: e.Lo.Pos()}, ",")
	r.replace(ast.Span{Start: e.Lo.End(), Stop: e.Hi.Pos()}, ",")
	r.wrap(e, r.watch(sqlfunc.Between))
	if e.Not {
		r.wrap(e, wrapper{"(NOT ", ")"})
	}
}

func needValues(p purpose, a, b operand) bool {
	return onlyValuesTell(p, a.value, b.value) || onlyValuesTell(p, b.value, a.value)
}

// onlyValuesTell reports whether two values may be numbers in one row, and text in the next. It
// leaves out the equality of columns, for which a join needs an index.
func onlyValuesTell(p purpose, a, b value) bool {
	switch {
	case a.kind != dynamicKind || a.collated || b.collated:
		return false
	case b.kind == dynamicKind:
		return p == forOrder || !a.column && !b.column
	case b.kind == textKind && b.constant:
		return b.spellsScalar()
	}
	return b.kind == textKind && b.layout == noLayout && p == forOrder && !b.column
}

// compare chooses the conversions with which the first operand is compared with each other one.
func (r *rewriter) compare(p purpose, operands []*operand) {
	first, others := operands[0], operands[1:]
	for _, o := range others {
		r.checkTime(p, first, o)
		r.checkTime(p, o, first)
	}
	withFraction := r.moves.compare(p, operands)
	if anyDiffersInLayout(operands) {
		r.compareTimes(p, operands, withFraction)
		return
	}
	convertTimeParts(p, operands)
	// A number may convert the first operand, which the text in a list must then follow.
	// Parameters come last, since they can become text instead.
	for _, parameters := range []bool{false, true} {
		for _, o := range others {
			if o.isNumber() && (o.parameter != nil) == parameters {
				r.withNumber(p, first, o)
			}
		}
	}
	for _, o := range others {
		switch {
		case o.isNumber():
		case first.isNumber():
			r.withNumber(p, o, first)
		case o.kind == textKind:
			r.withText(p, first, o)
		case first.kind == textKind:
			r.withText(p, o, first)
		case p == forEquality && first.kind == dynamicKind && o.kind == dynamicKind:
			if first.isExtracted() && o.isExtracted() || first.column && o.column {
				r.checkMatch(first.value, o.value)
			} else {
				check := r.watch(sqlfunc.Match)
				first.add(check)
				o.add(check)
			}
		case first.kind == jsonKind && o.kind == jsonKind && !o.constant && (p == forOrder || !first.column && !o.column):
			o.add(byJSON)
		}
	}
}

// withNumber converts what is compared with a number or a boolean.
func (r *rewriter) withNumber(p purpose, o, number *operand) {
	isText, isBoolean := o.kind == textKind, number.kind == booleanKind
	mayBeCode := isText && number.parameter != nil && p == forEquality && !o.is(isDigits)
	if !isBoolean && !mayBeCode {
		r.usedAsNumber(*o)
	}
	if o.kind == jsonKind && !o.constant {
		o.convert(fromJSON, dynamicKind)
	}
	switch {
	case o.kind == jsonKind:
		r.refuseList(o, number)
	case !isText && o.kind != dynamicKind:
	case o.constant:
		r.constantWithNumber(o, number)
	case number.affinity && p == forEquality && !isBoolean: // SQLite converts it, but only to a real
		if number.kind != realKind { // no index of o could serve a comparison of numbers
			o.convert(call(sqlfunc.TryNumber), numberKind)
		}
	case mayBeCode:
		r.wantText(number.value)
	case isText && o.affinity && !number.affinity:
		r.columnWithNumber(p, o, number)
	case isBoolean:
		o.convert(call(sqlfunc.TryBoolean), booleanKind)
	case p == forEquality:
		o.convert(call(sqlfunc.TryNumber), numberKind)
	default:
		o.convert(call(sqlfunc.ToNumber), numberKind)
	}
}

func (r *rewriter) constantWithNumber(text, number *operand) {
	switch {
	case number.parameter != nil: // as in :n = 'all'
		if text.is(isNumeral | isTruth) {
			text.convert(call(sqlfunc.TryBoolean), numberKind)
		}
	case text.is(isNumeral):
		text.convert(call(sqlfunc.ToNumber), numberKind)
	case number.kind == booleanKind && text.is(isTruth):
		text.convert(call(sqlfunc.TryBoolean), booleanKind)
	case number.loose:
	case number.kind == booleanKind:
		r.refuse(text.node, "write true or false", "the boolean %s is compared with the text %s", r.show(number.node), r.show(text.node))
	default:
		r.refuse(text.node, "write numbers like 1234.50, or cast the number to text", "the number %s is compared with the text %s", r.show(number.node), r.show(text.node))
	}
}

// columnWithNumber does not convert a column of text. It may hold codes, and a query that pages by
// it needs its index and the order of ORDER BY.
func (r *rewriter) columnWithNumber(p purpose, column, number *operand) {
	r.wantText(number.value)
	findsKey := column.isKey() && p == forEquality && (number.kind == integerKind || number.is(isWhole))
	pagesByKey := column.isKey() && number.parameter != nil
	if findsKey && !pagesByKey && number.constant && number.kind == integerKind {
		number.add(toText) // SQLite would do so too, but tells a virtual table only the number
	}
	if !findsKey && !pagesByKey && !column.loose {
		r.refuse(number.node, "write CAST("+r.show(column.node)+" AS decimal), declare it with another type, or compare it with text in quotes",
			"the text %s is compared with the number %s", r.show(column.node), r.show(number.node))
	}
}

// withText converts what is compared with text.
func (r *rewriter) withText(p purpose, o, text *operand) {
	switch {
	case o.kind == jsonKind && o.constant:
		if !text.isKey() { // a key may be a list
			r.refuseList(o, text)
		}
	case o.kind == jsonKind && text.constant && !text.is(isJSON|isNumeral|isTruth|isEmpty):
		r.refuse(text.node, "use ->> to get text, as in x ->> '$'", "%s is JSON, whose strings have quotes, and is compared with the text %s", r.show(o.node), r.show(text.node))
	case p == forOrder && o.kind == jsonKind && text.constant && text.is(isNumeral):
		text.convert(byJSON, textKind)
	case p == forOrder && o.kind == dynamicKind && text.spellsScalar(): // in a row value, which may page by codes
		check := r.watch(sqlfunc.CheckOrder)
		o.convert(check, dynamicKind)
		text.convert(check, textKind)
	case p == forOrder:
		if text.constant && text.is(isEmpty|isLikeNumber) && o.kind == dynamicKind && r.wantDigits(o.node, allDigits) { // or any number would be less
			o.form = nativeForm
			o.convertToText()
		}
	case o.kind != dynamicKind:
	case text.constant:
		if text.is(isNumeral) {
			o.convertToText()
		} else if text.spellsScalar() {
			o.convert(call(sqlfunc.BooleanText), textKind)
		}
	case text.affinity && !o.item: // SQLite converts it
		o.extracted.root().spells = true
	case !o.item && o.isExtracted() && r.isJoined(o, text):
		o.extracted.root().isText = true
	default:
		o.convertToText()
	}
}

func (r *rewriter) refuseList(list, other *operand) {
	r.refuse(list.node, listAdvice, "%s is compared with the whole list %s", r.show(other.node), r.show(list.node))
}

// nullIf makes nullif compare as = does.
func (r *rewriter) nullIf(f *ast.FuncCall, args []operand) value {
	a, b := &args[0], &args[len(args)-1]
	a.affinity, a.column, b.affinity, b.column = false, false, false, false // no index is at stake
	switch {
	case len(args) != 2: // SQLite reports it
	case needValues(forEquality, *a, *b):
		r.replace(spanOf(f.Name), sqlfunc.NullIf)
	case b.kind == textKind:
		r.withText(forEquality, a, b)
	case a.kind == textKind:
		r.withText(forEquality, b, a)
	}
	r.compareArguments(forEquality, args)
	return a.value
}

// compareArguments prepares nullif, min and max. They return an operand, so times keep their text.
func (r *rewriter) compareArguments(p purpose, args []operand) {
	operands := make([]*operand, len(args))
	for i := range args {
		args[i].affinity = false
		operands[i] = &args[i]
	}
	if i := slices.IndexFunc(args, func(o operand) bool { return o.kind == timeKind || o.isNumber() }); i > 0 {
		operands[0], operands[i] = operands[i], operands[0]
	}
	first := operands[0]
	for _, o := range operands[1:] {
		r.checkTime(p, first, o)
		r.checkTime(p, o, first)
		if first.isNumber() {
			r.withNumber(p, o, first)
		}
	}
	r.moves.compare(p, operands)
	r.convertOperands(args)
	switch {
	case anyDiffersInLayout(operands):
		r.wrap(args[0].node, byInstant)
	case p == forOrder:
		check := r.watch(sqlfunc.CheckOrder)
		for _, o := range args {
			if o.kind == dynamicKind {
				r.wrap(o.node, check)
			}
			if o.needsJSONOrder() {
				r.wrap(o.node, byJSON)
			}
		}
	}
}
