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

// printf has the format checked, and the numbers rounded as decimals.
func (r *rewriter) printf(f *ast.FuncCall, format operand, values []operand) {
	r.places++
	r.asJSONText(format.node, format.value)
	r.wrap(format.node, wrapper{sqlfunc.Format + "(", fmt.Sprintf(", %d, %d)", r.places, len(values))})
	printed := sqlfunc.Printed
	if !format.constant {
		printed = sqlfunc.PrintedAgain
	}
	for i, v := range values {
		places := "NULL"
		if v.kind == decimalKind {
			places = strconv.Itoa(v.places)
		}
		r.wrap(v.node, wrapper{fmt.Sprintf("%s(%d, %d, ", printed, r.places, i), ", " + places + ")"})
	}
	r.wrap(f, wrapper{sqlfunc.Formatted + "(", fmt.Sprintf(", %d)", r.places)})
}
