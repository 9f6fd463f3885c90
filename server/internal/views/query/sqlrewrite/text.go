package sqlrewrite

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// asText prepares an expression that becomes text. A decimal keeps its places.
func (r *rewriter) asText(e ast.Node, v value) {
	r.wantText(v)
	if v.kind == dynamicKind {
		r.wantDigits(e, allDigits)
	}
	r.moves.inSeconds |= v.moved
	if v.kind == decimalKind {
		r.wrap(e, decimalText(v, v.places))
	}
}

func decimalText(v value, places int) wrapper {
	return wrapper{v.numberSource().Variant(sqlfunc.DecimalText) + "(", fmt.Sprintf(", %d)", places)}
}

// asJSON keeps a long decimal from getting binary noise in JSON.
func (r *rewriter) asJSON(o operand) {
	if o.kind != decimalKind {
		return
	}
	places := 0
	if o.float { // SQLite writes 20.0
		places = 1
	}
	r.wrap(o.node, decimalText(o.value, places))
	r.wrap(o.node, call("json"))
}

// printf has the numbers rounded as decimals. That repeats the format, which is only safe for a
// literal, a parameter or a column.
func (r *rewriter) printf(format operand, values []operand) {
	text, ok := r.repeated(format.node.(ast.Expr))
	if !ok {
		return
	}
	l, isLiteral := format.node.(*ast.Literal)
	for i, v := range values {
		r.spend(len(text))
		if isLiteral && !sqlfunc.PrintsNumber(l.Value, i+1) {
			if v.kind == decimalKind {
				r.asText(v.node, v.value)
			}
		} else if !v.isInteger() || isLiteral && strings.Contains(l.Value, "f") {
			r.spend(stepsPerValue * len(text))
			r.wrap(v.node, wrapper{fmt.Sprintf("%s(%s, %d, ", v.numberSource().Variant(sqlfunc.Printed), text, i+1), ")"})
		}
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
