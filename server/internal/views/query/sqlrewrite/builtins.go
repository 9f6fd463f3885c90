package sqlrewrite

import (
	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// A scan with a function of sqlfunc has about three quarters of the rate that it has with one of
// SQLite. So LIKE and avg are replaced only where SQLite's may be wrong.

// like turns "x NOT LIKE y ESCAPE z" into "(NOT function(x , y , z))".
func (r *rewriter) like(e *ast.LikeExpr, s *scope) {
	text, pattern := r.expr(e.X, s), r.expr(e.Y, s)
	r.asText(e.X, text)
	r.asText(e.Y, pattern)
	r.expr(e.Escape, s)
	mayBeBlob := text.kind == blobKind || text.kind == unknownKind
	builtinIsRight := pattern.constant && pattern.is(isPlainPattern) && !mayBeBlob
	if fold(e.Op.Name) != "like" || builtinIsRight {
		return
	}
	r.replace(ast.Span{Start: r.tokensFrom(e.X.End())[0].Pos, Stop: e.Op.End()}, ",")
	if e.Escape != nil {
		keyword := r.tokensFrom(e.Y.End())[0]
		r.replace(ast.Span{Start: keyword.Pos, Stop: keyword.End}, ",")
	}
	r.wrap(e, call(sqlfunc.Like))
	if e.Not {
		r.wrap(e, wrapper{"(NOT ", ")"})
	}
}

func (r *rewriter) replaceBuiltin(f *ast.FuncCall, args []operand) {
	name, from := fold(f.Name.Name), anyOf(args).numberSource()
	switch isAverage := name == "avg" && len(args) == 1; {
	case name == "like":
		r.replace(spanOf(f.Name), sqlfunc.LikeCall)
	case isAverage && args[0].isInteger():
		r.wrap(f, call(from.Variant(sqlfunc.CheckAverage)))
	case isAverage && args[0].kind != realKind:
		r.replace(spanOf(f.Name), from.Variant(sqlfunc.Avg))
	case name == "trunc" && len(args) == 1: // SQLite's own
	case from.Variant(name) != name:
		r.replace(spanOf(f.Name), from.Variant(name))
	}
}
