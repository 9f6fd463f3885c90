package sqlrewrite

import (
	"fmt"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// SQLite rounds a long number where it reads it, in a literal or in JSON. So package sqlfunc reads it
// instead. For JSON that is decided once it is known what the value is wanted for.

// digitsWanted says what an expression's use needs of a long number.
type digitsWanted uint8

const (
	exactNumber digitsWanted = iota
	allDigits                // its text
	nearestReal
	someDigits // nothing: rounding cannot change the answer
)

// wantDigits has an effect only if the expression itself reads JSON, which it reports.
func (r *rewriter) wantDigits(n ast.Node, wanted digitsWanted) bool {
	_, reads := r.wanted[inner(n)]
	if reads {
		r.wanted[inner(n)] = wanted
	}
	return reads
}

// readsJSON notes an expression that extracts a value, or a table of json_each.
func (r *rewriter) readsJSON(n ast.Node) {
	r.jsonReads, r.wanted[n] = append(r.jsonReads, n), exactNumber
}

// readLiteral returns the value of a literal.
func (r *rewriter) readLiteral(l *ast.Literal) value {
	v, numeral := literal(l), strings.ReplaceAll(l.Value, "_", "")
	if v.kind == fractionKind && sqlfunc.NeedsParsing([]byte(numeral)) {
		r.replace(spanOf(l), sqlfunc.ToNumber+"('"+numeral+"')")
		v.form = longForm.when(sqlfunc.IsLong([]byte(numeral)))
	}
	return v
}

func (f form) when(condition bool) form {
	if condition {
		return f
	}
	return nativeForm
}

// noteExtraction leaves out several paths, which give JSON, and one that only -> would accept.
func (r *rewriter) noteExtraction(f *ast.FuncCall) {
	if name := fold(f.Name.Name); len(f.Args) != 2 || name != "json_extract" && name != "->>" {
		return
	}
	if path, ok := unparenthesized(f.Args[1]).(*ast.Literal); !ok || strings.HasPrefix(path.Value, "$") {
		r.readsJSON(f)
	}
}

// itemReader returns what restores a column of json_each, once all its uses are known. See [sqlfunc.Items].
func (r *rewriter) itemReader(c *field) wrapper {
	table, x, key := quoted(c.source.name), c.extracted.root(), "''"
	switch {
	case c.folded == "type":
		return wrapper{sqlfunc.ItemType + "(", ", " + table + ".atom)"}
	case x.isPlain():
		return call(sqlfunc.Item)
	case !x.isShared && r.extraction(c.source.ref, "key").place > 0: // as in GROUP BY key, value
		key = table + ".key"
	}
	return x.reader(sqlfunc.Match, ", "+table+".type, "+key)
}

// itemValue returns the value of a column of json_each, once it is restored.
func itemValue(v value) value {
	v.form = longForm.when(v.kind == dynamicKind)
	return v
}

// checkItemsIn checks the JSON that json_each gets from a condition on its column json.
func (r *rewriter) checkItemsIn(column, json operand) {
	if f := r.resolved[column.node]; f != nil && f.hidden && f.folded == "json" && !f.source.ref.HasArgs {
		r.wrap(json.node, markItems(false, 0))
	}
}

// readJSON makes the innermost edits, and for json_each the outermost of its argument.
func (r *rewriter) readJSON() {
	outer := r.edits
	r.edits = nil
	var outermost findings
	for _, n := range r.jsonReads {
		if c := r.resolved[n]; c != nil {
			r.wrap(n, r.itemReader(c))
			continue
		}
		wanted, function := r.wanted[n], sqlfunc.JSONValue
		if ref, isTable := n.(*ast.TableRef); isTable {
			place := r.extraction(ref, "value").root().place * asInteger(wanted != exactNumber) // USING has no text for a reader
			outermost.wrap(ref.Args[0], markItems(wanted == exactNumber, place))
			continue
		}
		switch wanted {
		case someDigits:
			continue
		case allDigits:
			function = sqlfunc.JSONText
		case nearestReal:
			function = sqlfunc.JSONReal
		case exactNumber:
		}
		switch n := n.(type) {
		case *ast.BinaryExpr:
			operator := r.tokensFrom(n.X.End())[0]
			r.replace(ast.Span{Start: operator.Pos, Stop: operator.End}, "->")
		case *ast.FuncCall:
			if wanted == exactNumber && fold(n.Name.Name) == "json_extract" {
				function = sqlfunc.JSONExtract
			}
			r.replace(spanOf(n.Name), `"->"`)
		}
		w := call(function)
		if x := r.extraction(n, "").root(); wanted == exactNumber && !x.isPlain() {
			w = x.reader(function, "")
		}
		r.wrap(n, w)
	}
	r.edits = append(append(r.edits, outer...), outermost.edits...)
}

func markItems(marks bool, place int) wrapper {
	return wrapper{sqlfunc.Items + "(", fmt.Sprintf(", %d, %d)", asInteger(marks), place)}
}
