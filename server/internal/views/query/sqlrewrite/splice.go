package sqlrewrite

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"
)

// edit puts text around a span of the statement. Spans nest, as they come from the tree. Of two
// edits of one span, the later is the outer.
type edit struct {
	ast.Span
	wrapper
	removes bool  // the span's own text, which has no other edit
	dropped *bool // may be nil; see [reading]
}

// wrapper is text around an expression. It must bind at least as tightly as any expression.
type wrapper struct{ before, after string }

func call(function string) wrapper { return wrapper{function + "(", ")"} }

func (w wrapper) around(inner wrapper) wrapper {
	return wrapper{w.before + inner.before, inner.after + w.after}
}

func spanOf(n ast.Node) ast.Span { return ast.Span{Start: n.Pos(), Stop: n.End()} }

func (f *findings) wrap(n ast.Node, w wrapper) {
	f.edits = append(f.edits, edit{Span: spanOf(n), wrapper: w})
}

func (f *findings) replace(span ast.Span, text string) {
	f.edits = append(f.edits, edit{Span: span, wrapper: wrapper{before: text}, removes: true})
}

// operatorToCall turns "x + y" into "function(x , y)".
func (r *rewriter) operatorToCall(e *ast.BinaryExpr, w wrapper) {
	operator := r.tokensFrom(e.X.End())[0]
	r.replace(ast.Span{Start: operator.Pos, Stop: operator.End}, ",")
	r.wrap(e, w)
}

// splice applies edits. Spaces keep new text from joining the words beside it.
func splice(sql string, edits []edit) string {
	if len(edits) == 0 {
		return sql
	}
	slices.Reverse(edits)
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Or(a.Start-b.Start, b.Stop-a.Stop) })
	var (
		out    strings.Builder
		copied int    // bytes of sql
		open   []edit // from the outermost
	)
	insert := func(at int, text string) {
		out.WriteString(sql[copied:at])
		out.WriteString(text)
		copied = at
	}
	closeUntil := func(offset int) {
		for last := len(open) - 1; last >= 0 && open[last].Stop <= offset; last-- {
			insert(open[last].Stop, open[last].after+" ")
			open = open[:last]
		}
	}
	for _, e := range edits {
		closeUntil(e.Start)
		insert(e.Start, " "+e.before)
		if e.removes {
			copied = e.Stop
		}
		open = append(open, e)
	}
	closeUntil(len(sql))
	insert(len(sql), "")
	return out.String()
}

// asInteger writes a boolean. The word true could be the name of a column.
func asInteger(truth bool) int {
	if truth {
		return 1
	}
	return 0
}

func quoted(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// repeated returns the text with which a literal, a parameter or a column can be named again, later
// in the statement.
func (r *rewriter) repeated(e ast.Expr) (text string, ok bool) {
	e = unparenthesized(e)
	r.spend(e.End() - e.Pos())
	switch e := e.(type) {
	case *ast.BindParam:
		if e.Kind == ast.ParamAnon {
			return fmt.Sprint("?", e.Number), true
		}
	case *ast.Literal:
	default:
		if r.resolved[e] == nil {
			return "", false
		}
	}
	return r.query.SQL[e.Pos():e.End()], true
}
