package sqlrewrite

import (
	"slices"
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
		r.plain(e.X, x.value)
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
	case "decimal", "numeric", "dec", "number":
		return r.castToDecimal(e, first, x)
	}
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
	}
	switch { // SQLite's rules, in its order
	case has("int"):
		if x.isNumber() && !x.isInteger() && x.kind != realKind || x.form != nativeForm && !x.mayBeText() {
			r.wrap(e.X, call(sqlfunc.ToInteger))
		}
		r.wantNumberBy(sqlfunc.ToInteger, x)
		return value{kind: integerKind, affinity: true}
	case has("char", "clob", "text"):
		r.asText(e.X, x.value)
		return value{kind: textKind, affinity: true, collated: x.collated}
	case has("blob"):
		r.asJSONText(e.X, x.value)
		return value{kind: blobKind}
	case has("real", "floa", "doub"): //nolint:misspell // as SQLite abbreviates it
		r.wantReal(x)
		return value{kind: realKind, affinity: true, float: true}
	}
	r.plain(e.X, x.value)
	r.warn(firn.WarnType, "%s returns a number, because the type %.40s is not supported; cast to text, integer, real, decimal, boolean, date, timestamp or json", r.show(e), e.Type.Name)
	return value{kind: numberKind, affinity: true}
}

func (r *rewriter) castToDecimal(e *ast.CastExpr, typ string, x operand) value {
	r.checkNoTime(x.node, x.value)
	v := value{kind: decimalKind, form: longForm, quotient: x.quotient, cast: true, sized: x.sized, places: x.places, short: x.isShort(), summed: x.summed, affinity: true}
	w := call(sqlfunc.ToDecimal)
	if places, given := placesOf(typ, e.Type.Args); given {
		w = wrapper{sqlfunc.Exact.Variant("round") + "(", ", " + places + ")"}.around(w)
		v.places, v.short, v.sized = shownPlaces(places), roundsShort(places), true
	}
	r.keep(e.X)
	r.castToCall(e, w)
	return v
}

// placesOf reads numeric(DIGITS, PLACES), and decimal(PLACES) as a view's definition has it.
func placesOf(name string, args []string) (places string, given bool) {
	switch {
	case len(args) == 2:
		return args[1], true
	case len(args) == 1 && name == "decimal" && len(args[0]) == 1:
		return args[0], true
	}
	return "0", len(args) == 1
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
