package sqlrewrite

import (
	"cmp"
	"fmt"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// extraction says how values are read from JSON. To SQLite, 7 differs from "7" and true is 1. That is
// checked or converted where they are read, since a call at a join would cost its index. The
// extractions whose values meet form a set, for which the root speaks.
type extraction struct {
	parent   *extraction
	isShared bool // it is not alone in its set

	place  int  // at which the values are checked; 0: nowhere
	spells bool // booleans become true and false
	isText bool // all values become text

	besideText bool // in a UNION ALL, a CASE or the like, so they become text if they are matched
}

// extractionAt identifies an expression, or a column of json_each.
type extractionAt struct {
	node   ast.Node
	column string
}

// extraction returns the same one in each walk of a recursive table.
func (r *rewriter) extraction(n ast.Node, column string) *extraction {
	at := extractionAt{n, column}
	r.extractions[at] = cmp.Or(r.extractions[at], &extraction{})
	return r.extractions[at]
}

// root returns one that has no effect for nil.
func (x *extraction) root() *extraction {
	for x != nil && x.parent != nil {
		x.parent = cmp.Or(x.parent.parent, x.parent)
		x = x.parent
	}
	return cmp.Or(x, &extraction{})
}

// unite joins the sets of two extractions, either of which may be nil.
func unite(x, y *extraction) *extraction {
	if a, b := x.root(), y.root(); x != nil && y != nil && a != b {
		a.place, a.spells, a.isText, a.besideText = max(a.place, b.place), a.spells || b.spells, a.isText || b.isText, a.besideText || b.besideText
		b.parent, a.isShared = a, true
	}
	return cmp.Or(x, y)
}

func (x *extraction) isPlain() bool { return x.place == 0 && !x.spells && !x.isText }

// reader returns a call that gets the arguments of [sqlfunc.Match], of which the last ones are given.
func (x *extraction) reader(function, last string) wrapper {
	if x.isText || x.besideText && x.place > 0 { // the affinity of a CAST would keep a join from using an index
		return wrapper{"(" + sqlfunc.Text + "(" + function + "(", ", 0, 1" + last + ")) || '')"}
	}
	return wrapper{function + "(", fmt.Sprintf(", %d, %d%s)", x.place, asInteger(x.spells), last)}
}

// isExtracted reports whether all numbers among a value's come from its extraction.
func (v value) isExtracted() bool { return v.extracted != nil && !v.otherNumbers }

// checkMatch watches values of JSON that are told apart or joined.
func (r *rewriter) checkMatch(values ...value) {
	var all *extraction
	for _, v := range values {
		all = unite(all, v.extracted)
	}
	r.places++
	all.root().place = r.places
}

// isJoined reports whether a column is compared with an expression of another table.
func (r *rewriter) isJoined(column, other *operand) (joins bool) {
	c := r.resolved[inner(column.node)]
	ast.Walk(other.node, func(n ast.Node) bool {
		r.spend(1)
		joins = joins || c != nil && r.resolved[n] != nil && r.resolved[n].source != c.source
		_, isSubquery := n.(*ast.SelectStmt)
		return !isSubquery
	})
	return joins && column.column
}

// matchParts prepares a column of a compound, which compares its parts unless it is a UNION ALL. As in
// PostgreSQL, JSON beside text is then text, and '1' beside a number is a number.
func (r *rewriter) matchParts(parts []part, i int, compares bool) {
	has := map[kind]bool{}
	for _, p := range parts {
		c := p.columns[i]
		has[c.kind], has[numberKind] = has[c.kind] || !c.isLabel(), has[numberKind] || c.isNumber()
	}
	check := r.watch(sqlfunc.Match)
	for _, p := range parts {
		c := &p.columns[i]
		o := operand{value: c.value}
		if has[numberKind] && c.constant && c.is(isNumeral|isTruth.when(has[booleanKind])) {
			o.convert(call(sqlfunc.TryBoolean), numberKind)
		}
		switch x := c.extracted.root(); {
		case !compares:
			x.besideText = x.besideText || has[textKind] && !has[numberKind]
			continue
		case has[numberKind] && (has[textKind] || has[dynamicKind]):
			o.add(check)
		case has[textKind] && c.kind == dynamicKind:
			o.convertToText()
		default:
			continue
		}
		r.convertColumn(c, o.conversion)
		c.value = o.value
		for _, row := range p.rows[min(1, len(p.rows)):] {
			r.wrap(row[i], o.conversion)
		}
	}
}
