package sqlrewrite

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// SQLite computes the bounds of RANGE 0.1 PRECEDING itself, and accepts no function there. So decimals
// and their distances become whole units of rangePlaces, or of the places that a column declares.
const rangePlaces = 6

// distances returns the expressions in the bounds of a RANGE frame.
func distances(w *ast.WindowDef) (all []ast.Expr) {
	for _, b := range []*ast.FrameBound{w.StartBound, w.EndBound} {
		if w.Frame == ast.FrameRange && b != nil && b.Expr != nil {
			all = append(all, b.Expr)
		}
	}
	return all
}

// window walks a window. heirs are those that have its ORDER BY, with frames of their own.
func (r *rewriter) window(w *ast.WindowDef, heirs []*ast.WindowDef, s *scope) {
	for _, e := range w.Partition {
		r.grouped(e, r.expr(e, s))
	}
	var offsets []ast.Expr
	for _, heir := range append(heirs, w) {
		offsets = append(offsets, distances(heir)...)
	}
	for _, term := range w.OrderBy {
		v := r.expr(term.Expr, s)
		r.sorted(term.Expr, term.Expr, v)
		if len(offsets) > 0 {
			r.byDistance(term.Expr, v, offsets)
		} else {
			r.sortKey(term.Expr, v)
		}
	}
}

// filterFirst keeps a window from computing its argument for the rows that its FILTER excludes. They
// get NULL instead, which only json_group_array would not ignore. conversions are those of the argument.
//
//	sum(a / b) FILTER (WHERE b > 0) OVER w    sum((SELECT a / b WHERE b > 0)) OVER w
func (r *rewriter) filterFirst(f *ast.FuncCall, args []operand, conversions []edit) {
	if len(args) != 1 || args[0].collated || fold(f.Name.Name) == "json_group_array" || !args[0].mayBeText() && !r.termOf(f.Args[0]).mayFail {
		return
	}
	w := wrapper{"(SELECT ", ")"}
	for _, c := range conversions {
		if strings.HasPrefix(c.after, ") COLLATE") { // which does not reach out of a subquery
			w = c.around(w)
		}
	}
	r.replace(ast.Span{Start: f.Args[0].End(), Stop: f.Filter.Pos()}, "WHERE")
	r.edits = append(r.edits, edit{Span: ast.Span{Start: f.Args[0].Pos(), Stop: f.Filter.End()}, wrapper: w})
}

// distanceInRows prepares the second argument of lag or lead. SQLite's lag cannot look ahead, but its
// lead can look back.
func (r *rewriter) distanceInRows(f *ast.FuncCall, o operand) {
	if r.wantWhole(o); len(f.Args) > 2 && !isValueLiteral(f.Args[1]) { // for NULL, SQLite would return the default
		r.wrap(o.node, call(sqlfunc.Distance))
	}
	if fold(f.Name.Name) == "lag" && (!o.constant || !o.isInteger() || o.is(isNegative)) {
		r.replace(spanOf(f.Name), "lead")
		r.wrap(o.node, wrapper{"(-(", "))"})
	}
}

// namedWindows walks a WINDOW clause, once the windows of all calls are known.
func (r *rewriter) namedWindows(named []*ast.WindowDef, s *scope) {
	all := slices.Concat(named, s.windows)
	for _, w := range named {
		var heirs []*ast.WindowDef
		bases := []string{fold(w.Name.Name)}
		for _, other := range all { // each can name only an earlier one
			if r.spend(len(bases)); other.Base == nil || !slices.Contains(bases, fold(other.Base.Name)) {
				continue
			}
			if heirs = append(heirs, other); other.Name != nil {
				bases = append(bases, fold(other.Name.Name))
			}
		}
		r.window(w, heirs, s)
	}
}

// byDistance prepares the term from which RANGE n PRECEDING subtracts n.
func (r *rewriter) byDistance(term ast.Expr, v value, offsets []ast.Expr) {
	if v.kind == timeKind || v.kind == textKind {
		r.refuse(term, "for times, order by unixepoch(t) and give the distance in seconds", "RANGE with a distance needs a number, and %s is not one", r.show(term))
		return
	}
	if v.form == nativeForm && (v.isReal() || v.kind != fractionKind) {
		return
	}
	places, areWhole := max(rangePlaces, v.places), true
	if v.kind <= numberKind && r.scaleDistances(offsets, 0) { // it may be an integer of any size
		places = 0
	} else if !r.scaleDistances(offsets, places) {
		places, areWhole = 0, false
	}
	r.wrap(term, wrapper{sqlfunc.Scaled + "(", fmt.Sprintf(", %d, %d)", places, asInteger(areWhole))})
}

// scaleDistances turns all distances into whole units, or else none.
func (r *rewriter) scaleDistances(offsets []ast.Expr, places int) bool {
	var scaled findings
	for _, e := range offsets {
		text, keeps := r.query.SQL[unparenthesized(e).Pos():unparenthesized(e).End()], wrapper{}
		if p, ok := unparenthesized(e).(*ast.BindParam); ok {
			text, keeps, r.readsArgument = ArgumentText(r.argument(p)), wrapper{"((", ") IS NULL) + "}, true // so that it is still bound
		}
		x, _ := decimal.ParseLong(text + "e" + strconv.Itoa(places))
		units, isWhole := decimal.FractionOfLong(x).AsInt()
		if !sqlfunc.IsNumber(text) || strings.ContainsAny(text, "eE") || !isWhole {
			return false
		}
		if keeps == (wrapper{}) {
			scaled.replace(spanOf(e), strconv.FormatInt(units, 10))
		} else {
			scaled.wrap(e, wrapper{keeps.before, keeps.after + strconv.FormatInt(units, 10)})
		}
	}
	r.add(&scaled)
	return true
}
