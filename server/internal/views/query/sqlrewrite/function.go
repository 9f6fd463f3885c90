package sqlrewrite

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// resultKinds has the functions whose type does not depend on their arguments.
var resultKinds = func() map[string]kind {
	all := map[string]kind{}
	for k, names := range map[kind]string{
		textKind: `char concat concat_ws format group_concat hex json_type lower ltrim printf quote replace rtrim
			string_agg substr substring timediff trim typeof upper`,
		integerKind: `count dense_rank instr json_array_length length ntile octet_length random rank row_number sign unicode`,
		booleanKind: `glob json_valid like matches pg_input_is_valid`,
		fractionKind: `acos acosh asin asinh atan atan2 atanh cos cosh cume_dist degrees exp ln log log10 log2
			percent_rank pi pow power radians sin sinh sqrt tan tanh`,
		jsonKind:    `-> json json_array json_group_array json_group_object json_insert json_object json_quote json_remove json_replace json_set`,
		dynamicKind: `->> json_extract`,
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = k
		}
	}
	return all
}()

func isAggregate(f *ast.FuncCall) bool {
	switch fold(f.Name.Name) {
	case "avg", "count", "group_concat", "json_group_array", "json_group_object", "string_agg", "sum", "total":
		return f.Over == nil
	case "min", "max":
		return f.Over == nil && len(f.Args) == 1
	}
	return false
}

func (r *rewriter) function(f *ast.FuncCall, s *scope) value {
	for i := 1; i < len(f.Args); i++ { // as in datetime(millis / 1000, 'unixepoch')
		if l, ok := unparenthesized(f.Args[i]).(*ast.Literal); ok && fold(l.Value) == "unixepoch" {
			r.truncated[unparenthesized(f.Args[i-1])] = true
		}
	}
	if fold(f.Name.Name) == "trunc" && len(f.Args) == 1 {
		r.truncated[unparenthesized(f.Args[0])] = true
	}
	if fold(f.Name.Name) == "floor" && len(f.Args) == 1 {
		r.floored[unparenthesized(f.Args[0])] = true
	}
	branches := asInteger(fold(f.Name.Name) == "iif" || fold(f.Name.Name) == "if")
	r.alternatives += branches
	aggregates := len(s.aggregates)
	args := r.exprs(f.Args, s)
	r.alternatives -= branches
	r.noteExtraction(f)
	r.condition(f.Filter, s)
	for _, term := range f.OrderBy {
		v := r.expr(term.Expr, s)
		r.wantColumn("ORDER BY", term.Expr, false)
		r.ordered(term.Expr, term.Expr, v)
		r.sortKey(term.Expr, v)
	}
	if f.Over != nil {
		s.windows = append(s.windows, f.Over)
		r.window(f.Over, nil, s)
		r.wantColumns(f.Over, fold(f.Name.Name) == "row_number")
	}
	if isAggregate(f) {
		owner := r.aggregatedScope(f, s)
		owner.aggregates = append(owner.aggregates, f)
	}
	if adds := slices.Contains([]string{"avg", "sum", "total"}, fold(f.Name.Name)); f.Distinct && adds && len(args) > 0 {
		r.wantNumber(args[0]) // "1.0" and "1" are one number
	} else if f.Distinct && len(args) > 0 {
		r.distinct(f.Args[0], args[0].value)
	}
	edits := len(r.edits)
	v := r.result(f, args).computed()
	if f.Over != nil && f.Filter != nil && len(s.aggregates) == aggregates { // a subquery would take them for its own
		r.filterFirst(f, args, r.edits[edits:])
	}
	if fold(f.Name.Name) == "json_extract" {
		v.extracted = r.extraction(f, "")
	}
	if v.kind > booleanKind && slices.Contains(safeFunctions, fold(f.Name.Name)) {
		r.safe[f] = true
	}
	v.moved = r.moves.of(f, args, v)
	v.collated = slices.ContainsFunc(args, func(o operand) bool { return o.collated })
	return v
}

// result prepares the arguments of a function, and returns its value.
func (r *rewriter) result(f *ast.FuncCall, args []operand) value {
	name := fold(f.Name.Name)
	if v, ok := timeResult(name, args); ok {
		r.checkModifiers(name, args)
		r.safe[f] = r.readsAnyTime(args)
		r.plainArguments(args)
		return v
	}
	k := resultKinds[name]
	fixed := value{kind: k, form: longForm.when(k == dynamicKind), float: k == fractionKind, real: k == fractionKind, content: isDifference.when(name == "timediff")}
	if len(args) == 0 {
		return fixed
	}
	if k == fractionKind {
		r.usedAsNumber(args...)
	}
	switch first := args[0]; name {
	case "coalesce", "ifnull":
		if first.parameter != nil && first.isNumber() && anyOf(args[1:]).kind == textKind { // an optional filter
			r.wantText(first.value)
			args[0].value = value{kind: textKind}
		}
		return r.choice(args)
	case "if", "iif":
		var results []operand
		for ; len(args) > 1; args = args[2:] {
			r.wantTruth(args[0].node, args[0].value)
			results = append(results, args[1])
		}
		return r.choice(append(results, args...))
	case "lag", "lead":
		if len(args) > 1 {
			r.distanceInRows(f, args[1])
		}
		return either(first.value, anyOf(args[min(2, len(args)):]))
	case "nth_value":
		r.wantWhole(args[1:]...)
		return first.value
	case "first_value", "last_value", "likelihood", "likely", "unlikely":
		return first.value
	case "nullif":
		return r.nullIf(f, args)
	case "min", "max":
		return r.extreme(f, args)
	case "ceil", "ceiling", "floor", "round", "trunc":
		v := value{kind: max(fractionKind, first.asNumber().kind), float: first.float || first.kind > numberKind}
		if len(args) > 1 {
			v.places = shownPlaces(literalText(args[1]))
		} else if name != "round" {
			v = r.wantNumber(first)
			v.places = 0
		}
		v.short = len(args) == 1 || roundsShort(literalText(args[1]))
		return r.calculate(f, args, v)
	case "abs":
		return r.calculate(f, args, r.wantNumber(first))
	case "sum":
		v := first.asNumber()
		v.summed = true
		return r.calculate(f, args, v)
	case "avg", "total", "mod":
		return r.calculate(f, args, value{
			kind: max(fractionKind, first.asNumber().kind), places: first.places, float: true,
			short: name == "total" && first.isShort(), summed: name == "total", quotient: name == "avg",
		})
	case "pow", "power":
		return r.calculate(f, args, value{kind: fractionKind, float: true, quotient: true})
	case "count":
		if !f.Distinct || r.rawForm(first) == keyForm {
			r.keep(first.node)
		}
	case "exp":
		if !first.isReal() && !first.isInteger() {
			r.replace(spanOf(f.Name), sqlfunc.Exp)
		}
	case "char", "ntile":
		r.wantWhole(args...)
	case "pg_input_is_valid":
		r.asJSONText(first.node, first.value)
	case "acos", "acosh", "asin", "atanh", "cosh", "degrees", "ln", "log", "log10", "log2", "sinh", "sqrt": // which read every value
	case "asinh", "atan", "atan2", "cos", "radians", "sign", "sin", "tan", "tanh":
		for _, arg := range args {
			r.wantReal(arg)
		}
	case "concat", "concat_ws", "glob", "group_concat", "instr", "length", "like", "lower", "ltrim", "matches", "replace", "rtrim", "string_agg", "trim", "upper":
		for _, arg := range args {
			r.asText(arg.node, arg.value)
		}
		if name == "like" {
			r.replace(spanOf(f.Name), sqlfunc.LikeCall)
		}
	case "format", "printf":
		r.printf(f, first, args[1:])
	case "json_array", "json_group_array", "json_group_object", "json_object", "json_quote":
		for _, arg := range args {
			r.asJSON(arg)
		}
		if name == "json_group_object" { // SQLite would leave the row out
			r.wrap(first.node, nullKeyCheck)
		}
	case "json_array_length":
		r.arrayLength(f, args)
	case "json_insert", "json_replace", "json_set":
		r.asJSONText(first.node, first.value)
		for _, arg := range args[1:] {
			r.asJSON(arg)
		}
	case "->", "->>", "hex", "json", "json_extract", "json_remove", "json_type", "json_valid", "octet_length", "unicode":
		r.asJSONText(first.node, first.value)
		r.plainArguments(args[1:])
	case "quote":
		if first.form != nativeForm {
			r.replace(spanOf(f.Name), sqlfunc.Quote)
		}
	case "substr", "substring":
		r.asText(first.node, first.value)
		r.wantWhole(args[1:]...)
		if first.kind == blobKind || first.kind == unknownKind {
			return value{kind: first.kind}
		}
	default:
		r.plainArguments(args)
	}
	return fixed
}

func (r *rewriter) plainArguments(args []operand) {
	for _, arg := range args {
		r.plain(arg.node, arg.value)
	}
}

func anyOf(operands []operand) value {
	v := value{kind: nullKind}
	for _, o := range operands {
		v = either(v, o.value)
	}
	return v
}
