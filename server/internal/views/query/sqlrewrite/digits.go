package sqlrewrite

import (
	"fmt"
	"math"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// SQLite rounds a long number where it reads it: in a literal, an argument or JSON. Nothing later
// can tell that, so these places are checked, once it is known what their values are wanted for.

// digitsWanted says what an expression's use needs of a long number.
type digitsWanted uint8

const (
	exactNumber digitsWanted = iota // a warning if it is rounded
	longDigits                      // its text, if it would be rounded
	allDigits                       // its text
	someDigits                      // nothing: rounding cannot change the answer, or is asked for
)

var extractions = map[digitsWanted]string{exactNumber: sqlfunc.JSONValue, longDigits: sqlfunc.JSONDigits, allDigits: sqlfunc.JSONText}

// wantDigits has an effect only if the expression itself reads the number.
func (r *rewriter) wantDigits(n ast.Node, wanted digitsWanted) {
	if e, ok := n.(ast.Expr); ok {
		r.wanted[unparenthesized(e)] = wanted
	}
}

// allowRounding handles a CAST to real.
func (r *rewriter) allowRounding(e ast.Expr) {
	r.casts = append(r.casts, firn.RealColumn)
	if signed, ok := unparenthesized(e).(*ast.UnaryExpr); ok {
		e = signed.X
	}
	if f := r.resolved[unparenthesized(e)]; f != nil && f.item && f.source != nil {
		r.wanted[f.source.ref] = someDigits
	}
	r.wantDigits(e, someDigits)
}

// wantDigitsFor prepares a value of JSON for its comparison with a constant text. A long number then
// becomes text, which only [sqlfunc.Compare] orders by its value.
func (r *rewriter) wantDigitsFor(p purpose, o, text operand) {
	switch {
	case o.kind != dynamicKind || o.item || text.kind != textKind || !text.constant:
	case !text.is(isNumeral):
		r.wantDigits(o.node, someDigits)
	case p == forEquality || needValues(p, o, text):
		r.wantDigits(o.node, longDigits)
	}
}

func (r *rewriter) noteLiteral(l *ast.Literal) {
	isNumber := l.Kind == ast.LitInteger || l.Kind == ast.LitFloat
	if isNumber && sqlfunc.LosesDigits([]byte(strings.ReplaceAll(l.Value, "_", ""))) {
		r.numberReads = append(r.numberReads, l)
	}
}

// leastIntegerDigits are an integer only after a minus sign.
const leastIntegerDigits = "9223372036854775808"

// checkNegated watches the operand of a minus sign, unless that cannot be the least integer.
func (r *rewriter) checkNegated(e ast.Expr, v value) {
	if v.float || v.kind > numberKind {
		return
	}
	if !isValueLiteral(e) || strings.Contains(r.query.SQL[e.Pos():e.End()], leastIntegerDigits) {
		r.wrap(e, call(sqlfunc.CheckNegated))
	}
}

// noteExtraction leaves out several paths, which give JSON, and one that only -> would accept.
func (r *rewriter) noteExtraction(f *ast.FuncCall) {
	if name := fold(f.Name.Name); len(f.Args) != 2 || name != "json_extract" && name != "->>" {
		return
	}
	if path, ok := unparenthesized(f.Args[1]).(*ast.Literal); !ok || strings.HasPrefix(path.Value, "$") {
		r.numberReads = append(r.numberReads, f)
	}
}

func (r *rewriter) noteItems(ref *ast.TableRef) {
	name := fold(ref.Name.Name.Name)
	if _, isFunction := tableFunctions[name]; isFunction && strings.HasPrefix(name, "json") && len(ref.Args) > 0 {
		r.numberReads = append(r.numberReads, ref)
	}
}

// checkDigits makes the innermost edits.
func (r *rewriter) checkDigits() {
	outer := r.edits
	r.edits = nil
	for _, n := range r.numberReads {
		wanted := r.wanted[n]
		if wanted == someDigits {
			continue
		}
		function := extractions[wanted]
		switch n := n.(type) {
		case *ast.Literal:
			r.warn(firn.WarnPrecision, sqlfunc.RoundedNumberFormat, n.Value)
		case *ast.BindParam:
			if wanted != allDigits {
				r.warn(firn.WarnPrecision, sqlfunc.RoundedNumberFormat, ArgumentText(r.argument(n)))
			}
		case *ast.BinaryExpr:
			operator := r.tokensFrom(n.X.End())[0]
			r.replace(ast.Span{Start: operator.Pos, Stop: operator.End}, "->")
			r.wrap(n, call(function))
		case *ast.FuncCall:
			if wanted == exactNumber && fold(n.Name.Name) == "json_extract" {
				function = sqlfunc.JSONExtract
			}
			r.replace(spanOf(n.Name), `"->"`)
			r.wrap(n, call(function))
		case *ast.TableRef:
			r.checkItemsOf(n)
		}
	}
	r.edits = append(r.edits, outer...)
}

const rootPath = "'$'"

func checkItems(levels int, path string) wrapper {
	return wrapper{sqlfunc.CheckItems + "(", fmt.Sprintf(", %d, %s)", levels, path)}
}

// checkItemsOf checks the JSON of json_each or json_tree. Unless the path is a literal, it checks
// the whole.
func (r *rewriter) checkItemsOf(ref *ast.TableRef) {
	levels, path := math.MaxInt32, rootPath
	if strings.HasSuffix(fold(ref.Name.Name.Name), "each") {
		levels = 1
	}
	if len(ref.Args) > 1 {
		if l, ok := unparenthesized(ref.Args[1]).(*ast.Literal); ok {
			path = r.query.SQL[l.Pos():l.End()]
		} else {
			levels = math.MaxInt32
		}
	}
	r.wrap(ref.Args[0], checkItems(levels, path))
}

// checkSums watches compared sums of decimals, of whose digits SQLite sees only a real's. It leaves
// out the equality of columns, for which a join needs an index.
func (r *rewriter) checkSums(p purpose, operands []*operand) {
	for _, o := range operands {
		if o.summed && o.kind == decimalKind && !o.affinity && (p == forOrder || !o.column) {
			o.conversion = call(sqlfunc.CheckSum)
		}
	}
}
