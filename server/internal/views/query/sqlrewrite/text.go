package sqlrewrite

import (
	"fmt"
	"regexp"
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

// TextOrder says that the answer depends on the order of a column of text or JSON. Only its values
// can tell whether that is a mistake.
type TextOrder struct {
	TableColumn
	time timeText // what it is compared with
}

// timeText is how a time is written. The zero value is no time.
type timeText struct {
	layout    layout
	marks     content // hasSpace and hasOffset
	converted bool    // the column is converted, so any time is right
}

func (v value) timeText() timeText {
	return timeText{layout: v.layout, marks: v.content & (hasSpace | hasOffset)}
}

// Converted reports whether the column's values are compared as times, and not by their text.
func (o TextOrder) Converted() bool { return o.time.converted }

func (r *rewriter) noteOrder(v value, comparedWith timeText) {
	if v.origin != nil && !v.isKey() {
		r.orderedAsText = append(r.orderedAsText, TextOrder{*v.origin, comparedWith})
	}
}

var otherDate = regexp.MustCompile(`^\d{1,4}[/.-]\d\d?[/.-]\d|^\d{8}`)

// Mismatches reports whether the column is compared with a time, and this value of it is a time that
// is written in another way.
func (o TextOrder) Mismatches(text string) bool {
	if o.time == (timeText{}) {
		return false
	}
	isRFC3339 := func(l layout) bool { return l == storedLayout || l == anyLayout }
	switch own := textConstant(text).timeText(); {
	case own.layout == noLayout:
		return (o.time.converted || otherDate.MatchString(text)) && !sqlfunc.IsTimePrefix(text)
	case o.time.converted || o.time.layout == dateLayout:
		return false
	case isRFC3339(own.layout) && isRFC3339(o.time.layout):
		return own.marks != o.time.marks
	default:
		return own.layout != o.time.layout
	}
}
