package views

import (
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// functions are those that a statement may use, with clockFunctions. None tells of the node or the
// connection, and a new release of SQLite adds none unseen.
var functions = strings.Fields(`
	abs char coalesce concat concat_ws format glob hex if ifnull iif instr length like likelihood likely lower ltrim
	max min nullif octet_length printf quote random replace round rtrim sign substr substring trim typeof unicode
	unlikely upper
	avg count group_concat string_agg sum total
	cume_dist dense_rank first_value lag last_value lead nth_value ntile percent_rank rank row_number
	acos acosh asin asinh atan atan2 atanh ceil ceiling cos cosh degrees exp floor ln log log10 log2 mod pi pow power
	radians sin sinh sqrt tan tanh trunc
	-> ->> json json_array json_array_length json_extract json_group_array json_group_object json_insert json_object
	json_quote json_remove json_replace json_set json_type json_valid`)

// clockFunctions can read the clock, so the answer may change without an event.
var clockFunctions = strings.Fields(`now date time datetime julianday unixepoch strftime timediff current_date current_time current_timestamp`)

// registerFunctions adds now and an exact sum, and replaces the functions that take quadratic
// time in SQLite.
func (r *reader) registerFunctions() error {
	const flags = sqlite3.DETERMINISTIC | sqlite3.INNOCUOUS
	now := func(ctx sqlite3.Context, _ ...sqlite3.Value) {
		ctx.ResultText(r.run.now.UTC().Format(firn.SQLTimeLayout))
	}
	return errors.Join(
		r.CreateFunction("now", 0, flags, now),
		r.CreateFunction(unbuiltFunction, 0, flags, func(sqlite3.Context, ...sqlite3.Value) {}),
		r.CreateWindowFunction("sum", 1, flags, func() sqlite3.AggregateFunction { return &sum{run: r.run} }),
		r.CreateFunction("instr", 2, flags, unlessNull(instr)),
		r.CreateFunction("replace", 3, flags, replace),
		r.CreateFunction("trim", 2, flags, unlessNull(trim(strings.TrimFunc))),
		r.CreateFunction("ltrim", 2, flags, unlessNull(trim(strings.TrimLeftFunc))),
		r.CreateFunction("rtrim", 2, flags, unlessNull(trim(strings.TrimRightFunc))),
	)
}

// unlessNull makes a function return NULL if an argument is.
func unlessNull(f sqlite3.ScalarFunction) sqlite3.ScalarFunction {
	return func(ctx sqlite3.Context, args ...sqlite3.Value) {
		for _, arg := range args {
			if arg.Type() == sqlite3.NULL {
				return
			}
		}
		f(ctx, args...)
	}
}

func instr(ctx sqlite3.Context, args ...sqlite3.Value) {
	blobs := args[0].Type() == sqlite3.BLOB && args[1].Type() == sqlite3.BLOB
	text := args[0].Blob(nil)
	wanted := newPattern(args[1].RawBlob())
	i := wanted.indexIn(text)
	if i > 0 && !blobs {
		i = utf8.RuneCount(text[:i])
	}
	ctx.ResultInt(i + 1)
}

func replace(ctx sqlite3.Context, args ...sqlite3.Value) {
	text, old, with := args[0].RawText(), args[1].RawText(), args[2].RawText()
	switch {
	case text == nil || old == nil: // NULL
	case len(old) == 0:
		ctx.ResultText(string(text))
	case with == nil:
	default:
		unwanted := newPattern(old)
		result, fits := unwanted.replaceIn(text, with)
		if !fits {
			ctx.ResultError(sqlite3.TOOBIG)
			return
		}
		ctx.ResultText(string(result))
	}
}

func trim(cut func(string, func(rune) bool) string) sqlite3.ScalarFunction {
	return func(ctx sqlite3.Context, args ...sqlite3.Value) {
		unwanted := map[rune]bool{}
		for _, c := range args[1].Text() {
			unwanted[c] = true
		}
		ctx.ResultText(cut(args[0].Text(), func(c rune) bool { return unwanted[c] }))
	}
}
