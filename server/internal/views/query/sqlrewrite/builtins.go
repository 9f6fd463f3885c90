package sqlrewrite

import (
	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// A scan with a function of sqlfunc has about three quarters of the rate that it has with one of
// SQLite. So such functions are replaced only where SQLite's may be wrong.

// like turns "x NOT LIKE y ESCAPE z" into "(NOT function(x , y , z))".
func (r *rewriter) like(e *ast.LikeExpr, s *scope) {
	text, pattern := r.expr(e.X, s), r.expr(e.Y, s)
	r.asText(e.X, text)
	r.asText(e.Y, pattern)
	r.plain(e.Escape, r.expr(e.Escape, s))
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
	} else if text.isKey() && e.Escape == nil && isFixedText(e.Y) {
		// SQLite tells a virtual table only of its own LIKE. An incomplete view needs that to rule out a failed row.
		if key, ok := r.repeated(e.X); ok {
			fixed, _ := r.repeated(e.Y)
			r.wrap(e, wrapper{"(", " AND " + key + " LIKE " + sqlfunc.PlainPattern + "(" + fixed + "))"})
		}
	}
}

// exactFunctions has what replaces a function of SQLite for long numbers.
var exactFunctions = map[string]string{"abs": sqlfunc.Abs, "avg": sqlfunc.Avg, "ceil": sqlfunc.Ceiling, "ceiling": sqlfunc.Ceiling, "floor": sqlfunc.Floor}

// calculate calls the variant of a function that gives a result, and returns that.
func (r *rewriter) calculate(f *ast.FuncCall, args []operand, result value) value {
	name := fold(f.Name.Name)
	for _, arg := range args {
		result.real, result.quotient = result.real || arg.isReal(), result.quotient || arg.quotient
	}
	result.cast, result.sized = args[0].cast, args[0].sized
	arithmetic := result.arithmetic()
	if exact := exactFunctions[name]; exact != "" && arithmetic == sqlfunc.Real {
		for _, arg := range args {
			r.plain(arg.node, arg.asNumber())
		}
		if name == "avg" { // whose sum may overflow
			r.wrap(f, call(sqlfunc.Finite))
		}
		return r.calculated(f, result, false)
	} else if exact != "" {
		name = exact
	}
	r.replace(spanOf(f.Name), arithmetic.Variant(name))
	return r.calculated(f, result, false, args...)
}
