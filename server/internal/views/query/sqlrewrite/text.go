package sqlrewrite

import (
	"fmt"
	"strconv"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// asText prepares an expression that becomes text. A decimal keeps its places.
func (r *rewriter) asText(e ast.Node, v value) {
	r.wantText(v)
	r.moves.inSeconds |= v.moved
	switch {
	case v.kind == decimalKind:
		r.keep(e)
		r.wrap(e, decimalText(v.places))
	case v.parameter == nil && !r.wantDigits(e, allDigits) && v.form != nativeForm:
		r.wrap(e, call(sqlfunc.Text))
	}
}

func decimalText(places int) wrapper {
	return wrapper{sqlfunc.DecimalText + "(", fmt.Sprintf(", %d)", places)}
}

// asJSONText prepares what is read as JSON, or as other text without a decimal's places.
func (r *rewriter) asJSONText(e ast.Node, v value) {
	if v.form != nativeForm && !r.wantDigits(e, allDigits) {
		r.wrap(e, call(sqlfunc.Text))
	}
}

// asJSON prepares a value that is put into JSON, where a decimal must keep its digits.
func (r *rewriter) asJSON(o operand) {
	switch {
	case o.kind == decimalKind && o.float: // SQLite writes 20.0
		r.wrap(o.node, call("json").around(decimalText(1)))
	case o.kind == decimalKind:
		r.wrap(o.node, call("json").around(decimalText(0)))
	case o.form != nativeForm:
		r.wrap(o.node, call(sqlfunc.ToJSON))
	}
}

// printf has the numbers rounded as decimals. That repeats the format, which is only safe for a
// literal, a parameter or a column.
func (r *rewriter) printf(format operand, values []operand) {
	text, isKnown := r.repeated(format.node.(ast.Expr))
	if isKnown = isKnown && format.kind == textKind; isKnown {
		r.wrap(format.node, call(sqlfunc.Format))
	} else {
		text = "NULL"
		r.asJSONText(format.node, format.value)
	}
	for i, v := range values {
		places := "NULL"
		if v.kind == decimalKind {
			places = strconv.Itoa(v.places)
		}
		r.spend(stepsPerValue * len(text))
		r.wrap(v.node, wrapper{fmt.Sprintf("%s(%s, %d, ", sqlfunc.Printed, text, i+1), ", " + places + ")"})
	}
}
