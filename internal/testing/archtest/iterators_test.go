package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/cfg"
)

// An iterator panics if it yields after its consumer has stopped. Consumers stop at a cancellation or a timeout, so
// other tests meet that only by chance. This covers the tests' own iterators too.
func TestIteratorsStopWithTheirConsumers(t *testing.T) {
	for body, want := range map[string]bool{
		"yield(1); yield(2)":                                     true,
		"other(yield); yield(2)":                                 true,
		"for { yield(1) }":                                       true,
		"for { if yield(1) && done { return } }":                 true,
		"for { if !yield(1) && done { return } }":                true,
		"for { if !yield(1) { break } }; other(yield)":           true,
		"for { if !yield(1) || done { return } }; yield(2)":      false,
		"for { if wanted && !yield(1) { return } }":              false,
		"for more && yield(1) {}":                                false,
		"if failed { yield(1); return }; other(yield)":           false,
		"yield(1); f = func(yield func(int) bool) { yield(2) }":  false,
		"if yield(1) { yield(2) }":                               false,
		"if !(yield(1) && yield(2)) { return }; yield(3)":        false,
		"switch { case !yield(1): return; case done: yield(2) }": false,
	} {
		lines, err := yieldsAfterStop("package p; func _(yield func(int) bool) {" + body + "}")
		if err != nil || len(lines) > 0 != want {
			t.Errorf("%q: got %v, %v; want a finding: %v", body, lines, err, want)
		}
	}
	sources := os.DirFS(root)
	err := eachGoFile(sources, func(_, file string) error {
		text, err := fs.ReadFile(sources, file)
		if err != nil || !strings.Contains(string(text), "yield") {
			return err
		}
		lines, err := yieldsAfterStop(string(text))
		for _, line := range lines {
			t.Errorf("%s:%d: yield may be called again after it has returned false here; return instead", file, line)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// yieldsAfterStop returns the lines from which a function reaches a use of yield although yield has returned false.
// It knows yield by its name, and does not follow a result that is stored in a variable.
func yieldsAfterStop(source string) (lines []int, err error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for n := range ast.Preorder(file) {
		var body *ast.BlockStmt
		switch f := n.(type) {
		case *ast.FuncDecl:
			body = f.Body
		case *ast.FuncLit:
			body = f.Body
		}
		if body == nil {
			continue
		}
		for _, block := range cfg.New(body, func(*ast.CallExpr) bool { return true }).Blocks {
			for i, node := range block.Nodes {
				if usesYield(node) && yieldsAgain(block, i) {
					lines = append(lines, files.Position(node.Pos()).Line)
				}
			}
		}
	}
	return lines, nil
}

// yieldsAgain reports whether yield is used after it has returned false in the block's node i.
func yieldsAgain(block *cfg.Block, i int) bool {
	var next []*cfg.Block
	switch node := block.Nodes[i].(type) {
	case *ast.ExprStmt:
		if slices.ContainsFunc(block.Nodes[i+1:], usesYield) {
			return true
		}
		next = slices.Clone(block.Succs)
	case ast.Expr:
		if isCondition := len(block.Succs) == 2 && i == len(block.Nodes)-1; !isCondition {
			return false
		}
		mayBeTrue, mayBeFalse := afterStop(node)
		if mayBeTrue {
			next = append(next, block.Succs[0])
		}
		if mayBeFalse {
			next = append(next, block.Succs[1])
		}
	}
	for at := 0; at < len(next); at++ {
		if slices.ContainsFunc(next[at].Nodes, usesYield) {
			return true
		}
		for _, b := range next[at].Succs {
			if !slices.Contains(next, b) {
				next = append(next, b)
			}
		}
	}
	return false
}

// afterStop returns the values that a condition can have if a call of yield in it has returned false.
func afterStop(condition ast.Expr) (mayBeTrue, mayBeFalse bool) {
	switch e := ast.Unparen(condition).(type) {
	case *ast.CallExpr:
		return false, usesYield(e)
	case *ast.UnaryExpr:
		mayBeFalse, mayBeTrue = afterStop(e.X)
	case *ast.BinaryExpr:
		leftTrue, leftFalse := afterStop(e.X)
		rightTrue, rightFalse := afterStop(e.Y)
		// The right operand can have either value, unless the left one skips it.
		reachesRight := e.Op == token.LAND && leftTrue || e.Op == token.LOR && leftFalse
		return leftTrue || rightTrue || reachesRight, leftFalse || rightFalse || reachesRight
	}
	return mayBeTrue, mayBeFalse
}

// usesYield reports whether a node calls yield or passes it on, outside the functions that the node declares.
func usesYield(node ast.Node) (uses bool) {
	isYield := func(e ast.Expr) bool {
		name, ok := e.(*ast.Ident)
		return ok && name.Name == "yield"
	}
	ast.Inspect(node, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			uses = uses || isYield(call.Fun) || slices.ContainsFunc(call.Args, isYield)
		}
		_, declares := n.(*ast.FuncLit)
		return !declares
	})
	return uses
}
