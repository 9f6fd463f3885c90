package jq

import (
	"strings"
	"sync"

	"github.com/itchyny/gojq"
)

// exactPrefix begins the name of the prelude's definition, or the Go function, that replaces one of
// exactFunctions in an exact program.
const exactPrefix = "__exact_"

var exactFunctions = strings.Fields(`tonumber/0 abs/0 length/0 range/1 join/1
	sort/0 unique/0 min/0 max/0 sort_by/1 group_by/1 unique_by/1 min_by/1 max_by/1 bsearch/1 contains/1 inside/1 indices/1 index/1 rindex/1
	fromdate/0 fromdateiso8601/0 todate/0 todateiso8601/0 gmtime/0 mktime/0 strftime/1 strptime/1`)

// mathFunctions are left to gojq, but go through machine.mathFunction in an exact program.
var mathFunctions = strings.Fields(`nearbyint rint fabs sqrt cbrt expm1 log1p logb sin cos tan asin acos atan sinh cosh tanh asinh acosh atanh
	frexp modf significand gamma lgamma tgamma atan2 fmin fmax fdim hypot copysign drem remainder nextafter nexttoward ldexp scalb scalbln fma`)

var builtins sync.Map // of builtin, by expression

// library is newBuiltin for an expression that few programs need.
func library(expression string) builtin {
	f, ok := builtins.Load(expression)
	if !ok {
		f, _ = builtins.LoadOrStore(expression, newBuiltin(expression))
	}
	return f.(builtin)
}

// exactOptions returns the Go functions that only exact programs call.
func (m *machine) exactOptions() []gojq.CompilerOption {
	unary := func(name string, f func(v any) any) gojq.CompilerOption {
		return gojq.WithFunction(name, 0, 0, func(v any, _ []any) any { return f(v) })
	}
	binary := func(name string, f func(v, x any) any) gojq.CompilerOption {
		return gojq.WithFunction(name, 1, 1, func(v any, args []any) any { return f(v, args[0]) })
	}
	return []gojq.CompilerOption{
		unary("__negate", m.negate), unary("__unsigned", m.unsigned),
		unary("__written", func(v any) any {
			if err := m.written(v); err != nil {
				return err
			}
			return v
		}),
		binary("__reread", func(v, x any) any {
			if text, ok := x.(string); ok {
				return m.parse(text)
			}
			return v
		}),
		gojq.WithFunction("__math", 1, 4, m.mathFunction),
		gojq.WithFunction("__sorted", 2, 2, func(v any, args []any) any {
			return m.sorted(args[0].(string), v.([]any), args[1].([]any))
		}),
		binary("__positions", func(v, x any) any { return m.positions(v.([]any), x) }),
		binary("__bisect", func(v, x any) any { return m.bisect(v.([]any), x) }),
		binary("__holds", func(v, x any) any { return m.budget.unlessStopped(m.contains(v, x)) }),
		unary(exactPrefix+"fromdate", m.fromDate), unary(exactPrefix+"fromdateiso8601", m.fromDate),
		unary(exactPrefix+"todate", m.toDate), unary(exactPrefix+"todateiso8601", m.toDate),
		unary(exactPrefix+"gmtime", m.gmtime), unary(exactPrefix+"mktime", m.mktime),
		binary("__format_time", m.strftime),
		unary("__decimal_seconds", func(v any) any { return decimalSeconds(v.([]any)) }),
	}
}
