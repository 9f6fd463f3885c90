package sqlrewrite

import (
	"slices"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// datetime cuts to seconds. That may be meant in datetime(sent), but not in a deadline such as
// datetime(sent, '+1 hour'), which a reply after exactly one hour would miss. So a call with
// modifiers keeps the fraction if its result is compared with a time that has one, unless the
// result also becomes text or a group.

// moveSet has a bit for each of a statement's first such calls.
type moveSet uint64

const movesMax = 64

// moves is what a statement does with the results of such calls.
type moves struct {
	calls     []*ast.FuncCall // by their bit
	compared  moveSet         // with a time that may have a fraction
	inSeconds moveSet         // used in a way that a fraction would change
	stored    moveSet         // compared directly, so they give the stored layout
}

// of returns the calls that a function's result comes from.
func (m *moves) of(f *ast.FuncCall, args []operand, result value) moveSet {
	if result.kind == textKind || result.kind == jsonKind {
		for _, arg := range args {
			m.inSeconds |= arg.moved
		}
	}
	if fold(f.Name.Name) != "datetime" || len(args) < 2 || mayShowFraction(args) {
		return result.moved
	}
	if m.bit(f) == 0 && len(m.calls) < movesMax {
		m.calls = append(m.calls, f)
	}
	return m.bit(f) | args[0].moved
}

// bit returns the empty set for any other node.
func (m *moves) bit(n ast.Node) moveSet {
	f, _ := n.(*ast.FuncCall)
	if i := slices.Index(m.calls, f); i >= 0 {
		return 1 << i
	}
	return 0
}

// compare notes a comparison, and reports whether a call keeps its fraction for it.
func (m *moves) compare(p purpose, operands []*operand) bool {
	var moved moveSet
	hasFractions := false
	for _, o := range operands {
		moved |= o.moved
		hasFractions = hasFractions || o.mayHaveFraction()
	}
	if hasFractions {
		m.compared |= moved
	} else if p == forEquality {
		m.inSeconds |= moved
	}
	return hasFractions && moved != 0
}

func (v value) mayHaveFraction() bool {
	if v.layout == noLayout {
		return !v.constant && v.kind != nullKind
	}
	return v.layout == storedLayout || v.layout == anyLayout
}

// keepFractions edits the calls once all their uses are known, and returns those that it has edited.
func (r *rewriter) keepFractions() moveSet {
	exact := r.moves.compared &^ r.moves.inSeconds
	var innermost findings
	for _, f := range r.moves.calls {
		if r.moves.bit(f)&exact&^r.moves.stored != 0 {
			innermost.replace(spanOf(f.Name), sqlfunc.ExactDatetime)
			innermost.wrap(f, wrapper{"local(", ", 'UTC')"}) // back to the layout of datetime
		}
	}
	r.edits = append(innermost.edits, r.edits...)
	return exact
}
