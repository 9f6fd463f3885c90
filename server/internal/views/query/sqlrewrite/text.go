package sqlrewrite

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// asText prepares an expression that becomes text. A decimal keeps its places.
func (r *rewriter) asText(e ast.Node, v value) {
	r.wantText(v)
	v.extracted.root().spells = true
	r.moves.inSeconds |= v.moved
	switch {
	case v.kind == decimalKind:
		r.keep(e)
		r.wrap(e, decimalText(v.places))
	case v.parameter == nil && !r.wantDigits(e, allDigits) && v.form != nativeForm:
		r.wrap(e, call(sqlfunc.Text))
	}
}

func decimalText(places int) wrapper {
	return wrapper{sqlfunc.DecimalText + "(", fmt.Sprintf(", %d)", places)}
}

// asJSONText prepares what is read as JSON, or as other text without a decimal's places.
func (r *rewriter) asJSONText(e ast.Node, v value) {
	if v.form != nativeForm && !r.wantDigits(e, allDigits) {
		r.wrap(e, call(sqlfunc.Text))
	}
}

// asJSON prepares a value that is put into JSON, where a decimal must keep its digits.
func (r *rewriter) asJSON(o operand) {
	o.extracted.root().spells = true
	f, isCall := o.node.(*ast.FuncCall)
	switch column := r.resolved[o.node]; {
	case isCall && o.kind == jsonKind && strings.HasPrefix(fold(f.Name.Name), "json"): // SQLite knows that it is JSON
	case o.kind == jsonKind && column != nil && column.source != nil && column.source.isView:
		r.wrap(o.node, call(sqlfunc.Embed))
	case o.kind == jsonKind || o.holdsJSON:
		r.wrap(o.node, call("json"))
	case o.kind == booleanKind && o.loose:
		r.wrap(o.node, call("json").around(call(sqlfunc.BooleanText)))
	case o.kind == booleanKind:
		r.wrap(o.node, wrapper{"CASE ", " WHEN 1 THEN json('true') WHEN 0 THEN json('false') END"})
	case o.kind == decimalKind && o.float: // SQLite writes 20.0
		r.wrap(o.node, call("json").around(decimalText(1)))
	case o.kind == decimalKind:
		r.wrap(o.node, call("json").around(decimalText(0)))
	case o.form != nativeForm:
		r.wrap(o.node, call(sqlfunc.ToJSON))
	}
}

var nullKeyCheck = wrapper{"coalesce(", ", " + sqlfunc.Refuse +
	"(0, 'a key of json_group_object is NULL; give it a name with coalesce, or add FILTER (WHERE key IS NOT NULL)'))"}

// arrayLength has json_array_length fail for what is no array, where SQLite gives 0.
func (r *rewriter) arrayLength(f *ast.FuncCall, args []operand) {
	r.asJSONText(args[0].node, args[0].value)
	r.plainArguments(args[1:])
	json, isRepeated := r.repeated(f.Args[0])
	if len(args) > 1 {
		path, isAlso := r.repeated(f.Args[1])
		json, isRepeated = json+" -> "+path, isRepeated && isAlso
	}
	switch {
	case isRepeated && args[0].form == nativeForm: // a call for each row would cost a quarter of the rate
		r.wrap(f, wrapper{"coalesce(nullif(", ", 0), json_array_length(" + sqlfunc.Array + "(" + json + ")))"})
	case len(args) > 1:
		r.replace(spanOf(f.Name), `"->"`)
		r.wrap(f, call("json_array_length").around(call(sqlfunc.Array)))
	default:
		r.wrap(args[0].node, call(sqlfunc.Array))
	}
}

// printfVerb matches a conversion that takes one argument.
var printfVerb = regexp.MustCompile(`%[^*a-zA-Z]*[a-zA-Z]`)

// printf has the format checked, and the numbers rounded as decimals.
func (r *rewriter) printf(f *ast.FuncCall, format operand, values []operand) {
	r.places++
	r.asJSONText(format.node, format.value)
	r.wrap(format.node, wrapper{sqlfunc.Format + "(", fmt.Sprintf(", %d, %d)", r.places, len(values))})
	printed := sqlfunc.Printed
	if !format.constant {
		printed = sqlfunc.PrintedAgain
	}
	l, isLiteral := format.node.(*ast.Literal)
	var verbs []string
	if isLiteral && !strings.Contains(l.Value, "*") {
		verbs = printfVerb.FindAllString(strings.ReplaceAll(l.Value, "%%", ""), -1)
	}
	for i, v := range values {
		if i < len(verbs) && strings.ContainsAny(verbs[i], "dieEfgG") {
			r.usedAsNumber(v)
		}
		if isLiteral && strings.Count(l.Value, "%") == strings.Count(l.Value, "%s") {
			v.extracted.root().spells = true
		}
		places := "NULL"
		if v.kind == decimalKind {
			places = strconv.Itoa(v.places)
		}
		r.wrap(v.node, wrapper{fmt.Sprintf("%s(%d, %d, ", printed, r.places, i), ", " + places + ")"})
	}
	r.wrap(f, wrapper{sqlfunc.Formatted + "(", fmt.Sprintf(", %d)", r.places)})
}
