package sqlrewrite

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// cast gives Firn's and PostgreSQL's names of types their meaning. SQLite takes each name that it
// does not know for a number, so that CAST(due AS date) is 2026.
func (r *rewriter) cast(e *ast.CastExpr, s *scope) value {
	if e.Type != nil && strings.Contains(fold(e.Type.Name), "int") {
		r.truncated[unparenthesized(e.X)] = true
	}
	x := operand{value: r.expr(e.X, s), node: e.X}
	if e.Type == nil {
		r.refuse(e, "name one, as in CAST(x AS decimal)", "%s has no type", r.show(e))
		return value{}
	}
	name := fold(strings.Trim(e.Type.Name, "\"'`[]"))
	switch first, _, _ := strings.Cut(name, " "); first {
	case "date":
		r.castToCall(e, wrapper{"date(" + sqlfunc.CastTime + "(", "))"})
		return value{kind: timeKind, layout: dateLayout, clock: x.clock}
	case "time", "timestamp", "timestamptz", "datetime":
		r.plain(e.X, x.value)
		r.castToCall(e, call(sqlfunc.CastTime))
		return value{kind: timeKind, layout: storedLayout, clock: x.clock}
	case "json", "jsonb":
		r.asJSONText(e.X, x.value)
		r.castToCall(e, call("json"))
		return value{kind: jsonKind}
	case "boolean", "bool":
		r.castToCall(e, wrapper{"(NOT NOT " + sqlfunc.ToTruth + "(", "))"})
		return truthValue
	}
	typ, err := sqlfunc.ParseCastType(r.query.SQL[e.Type.Pos():e.Type.End()])
	switch typ.Type {
	case firn.DecimalColumn:
		return r.castToDecimal(e, typ, x)
	case firn.IntegerColumn:
		switch column, isRepeated := r.repeated(e.X); {
		case x.isInteger() || x.is(isDigits) && !x.constant:
		case isRepeated && x.kind == realKind && x.form == nativeForm: // a call would cost a third of the rate
			r.wrap(e.X, wrapper{"CASE WHEN ", " BETWEEN -9e15 AND 9e15 THEN " + column + " ELSE " + sqlfunc.ToInteger + "(" + column + ") END"})
		default:
			r.wrap(e.X, call(sqlfunc.ToInteger))
		}
		return value{kind: integerKind, affinity: true}
	case firn.TextColumn:
		r.asText(e.X, x.value)
		r.safe[e] = true
		return value{kind: textKind, affinity: true, collated: x.collated}
	case firn.BlobColumn:
		r.asJSONText(e.X, x.value)
		return value{kind: blobKind}
	case firn.RealColumn:
		x.extreme = "" // as in PostgreSQL, a cast applies to the greatest text
		r.wantReal(x)
		return value{kind: realKind, affinity: true, float: true}
	}
	fault, advice, _ := strings.Cut(fmt.Sprint(err), "; ")
	r.refuse(e.Type, advice, "%s", fault)
	return value{}
}

func (r *rewriter) castToDecimal(e *ast.CastExpr, typ sqlfunc.CastType, x operand) value {
	r.checkNoTime(x.node, x.value)
	v := value{kind: decimalKind, form: longForm, quotient: x.quotient, cast: true, sized: x.sized, places: x.places, short: x.isShort(), summed: x.summed, affinity: true}
	w := call(sqlfunc.ToNumber)
	if places := strconv.Itoa(typ.Places); typ.Digits > 0 {
		w = wrapper{sqlfunc.ToDecimal + "(", fmt.Sprintf(", %d, %s)", typ.Digits, places)}
		v.places, v.short, v.sized = shownPlaces(places), roundsShort(places), true
	}
	r.keep(e.X)
	r.castToCall(e, w)
	return v
}

// shownPlaces reads the places to which a decimal is rounded. Anything but a plain number is 0.
func shownPlaces(text string) int {
	places, _ := strconv.Atoi(text)
	return min(max(places, 0), decimal.LongDigits)
}

func (r *rewriter) castToCall(e *ast.CastExpr, w wrapper) {
	r.replace(ast.Span{Start: e.Pos(), Stop: e.X.Pos()}, w.before)
	r.replace(ast.Span{Start: e.X.End(), Stop: e.End()}, w.after)
}
