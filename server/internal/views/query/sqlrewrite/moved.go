package sqlrewrite

import (
	"slices"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// datetime cuts to seconds. That may be meant in datetime(sent) = '2026-03-01 10:00', but not in a
// deadline such as datetime(sent, '+1 hour'), which a reply after exactly one hour would miss, nor in
// datetime(sent) < datetime(replied). So a call keeps the fraction if its result is compared with a
// time that has one, unless the result also becomes text or a group. A call without modifiers does
// so only in an order, and not against a constant.

// moveSet has a bit for each of a statement's first calls of datetime.
type moveSet uint64

const movesMax = 64

// moves is what a statement does with the results of those calls.
type moves struct {
	calls     []*ast.FuncCall // by their bit
	plain     moveSet         // without modifiers
	ordered   []moveSet       // each is compared with the others, so all keep their fractions or none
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
	if fold(f.Name.Name) != "datetime" || len(args) == 0 || mayShowFraction(args) {
		return result.moved
	}
	if m.bit(f) == 0 && len(m.calls) < movesMax {
		m.calls = append(m.calls, f)
	}
	if len(args) == 1 {
		m.plain |= m.bit(f)
		return m.bit(f)
	}
	return m.bit(f) | args[0].moved&^m.plain
}

// bit returns the empty set for any other node.
func (m *moves) bit(n ast.Node) moveSet {
	f, _ := n.(*ast.FuncCall)
	if i := slices.Index(m.calls, f); i >= 0 {
		return 1 << i
	}
	return 0
}

// compare notes a comparison, and returns the calls that keep their fraction for it.
func (m *moves) compare(p purpose, operands []*operand) moveSet {
	var moved, others moveSet
	hasFractions, hasConstant := false, false
	for i, o := range operands {
		if moved |= o.moved; i > 0 {
			others |= o.moved
		}
		hasFractions = hasFractions || o.mayHaveFraction()
		hasConstant = hasConstant || o.constant
	}
	ordersCalls := p == forOrder && operands[0].moved != 0 && others != 0
	if ordersCalls {
		m.ordered = append(m.ordered, moved)
	}
	if p == forEquality || hasConstant {
		m.inSeconds |= moved & m.plain
		moved &^= m.plain
	}
	if hasFractions || ordersCalls {
		m.compared |= moved
		return moved
	}
	if p == forEquality {
		m.inSeconds |= moved
	}
	return 0
}

func (v value) mayHaveFraction() bool {
	if v.layout == noLayout {
		return !v.constant && v.kind != nullKind
	}
	return v.layout == storedLayout || v.layout == anyLayout
}

// keepFractions edits the calls once all their uses are known, and returns those that it has edited.
func (r *rewriter) keepFractions() moveSet {
	for changed := true; changed; {
		changed = false
		r.spend(len(r.moves.ordered))
		for _, calls := range r.moves.ordered {
			if cut := calls & r.moves.inSeconds; cut != 0 && cut != calls {
				r.moves.inSeconds, changed = r.moves.inSeconds|calls, true
			}
		}
	}
	exact := r.moves.compared &^ r.moves.inSeconds
	var innermost findings
	for _, f := range r.moves.calls {
		if r.moves.bit(f)&exact&^r.moves.stored != 0 {
			innermost.replace(spanOf(f.Name), sqlfunc.FractionDatetime)
		}
	}
	r.edits = append(innermost.edits, r.edits...)
	return exact
}
