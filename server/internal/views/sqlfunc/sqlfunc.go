// Package sqlfunc has the functions and collations that Firn adds to SQLite, or replaces in it.
//
// SQLite computes in binary, knows the case of ASCII only, and answers 0 or NULL for a value that
// it does not understand. These functions give the answer that PostgreSQL gives, or else a warning
// or an error. They decide by values; package sqlrewrite decides what follows from the statement.
//
// A query cannot be halted inside a function of this package, so each takes linear time between two
// calls of SQLite. Such a call panics once the query is halted, so no lock is held during one. The
// bytes of an argument belong to SQLite, and are not kept.
package sqlfunc

import (
	"errors"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// ValueBytesMax is the size of the largest value.
const ValueBytesMax = 2 * firn.EventBytesMax

// The functions that a statement may use. None tells of the node or the connection, and a new
// release of SQLite adds none unseen.
var (
	plainFunctions = strings.Fields(`
		abs char coalesce concat concat_ws format glob hex if ifnull iif instr length like likelihood likely lower ltrim
		matches max min nullif octet_length printf quote random replace round rtrim sign substr substring trim typeof unicode
		unlikely upper
		count group_concat string_agg sum total
		dense_rank first_value lag last_value lead nth_value ntile rank row_number
		ceil ceiling floor mod trunc
		-> ->> json json_array json_array_length json_extract json_group_array json_group_object json_insert json_object
		json_quote json_remove json_replace json_set json_type json_valid`)

	// approximateFunctions have results whose digits seldom end.
	approximateFunctions = strings.Fields(`
		avg cume_dist percent_rank
		acos acosh asin asinh atan atan2 atanh cos cosh degrees exp ln log log10 log2 pi pow power radians sin sinh sqrt
		tan tanh`)

	// clockFunctions can read the clock, so the answer may change without an event.
	clockFunctions = strings.Fields(`now date time datetime julianday unixepoch strftime timediff local utc current_date current_time current_timestamp`)

	// internalFunctions occur only in rewritten statements. A user's text cannot have their prefix.
	internalFunctions = []string{
		Add, Sub, Mul, Div, Mod, Avg, Like, LikeCall, DivUntyped, Printed, DecimalText, ExactDatetime,
		ToNumber, TryNumber, ToBoolean, TryBoolean, ToTime, TryTime, LikeDatetime, LikeDate, CheckSeries,
		CastTime, LikeTime, SubDays, TextBefore, TextAfter,
		Compare, Differ, Between, BooleanText, CheckOrder, CheckAmounts, CheckMatch,
		DivDecimal, DivSum, DivFloored, ToReal, ToInteger, CheckSum, SameSecond, FractionDatetime,
		JSONValue, JSONDigits, JSONText, JSONExtract, CheckItems, CheckNumeral, CheckNegated, CheckAverage, EquatedDatetime,
	}

	allowedFunctions = slices.Concat(Names(), internalFunctions)
)

// Names returns the functions that a user may write.
func Names() []string { return slices.Concat(plainFunctions, approximateFunctions, clockFunctions) }

// Allowed reports whether a statement may call a function, whose name is in lower case.
func Allowed(name string) bool {
	return slices.Contains(allowedFunctions, name) || originals[name] != ""
}

// ReadsClock reports whether a function's result may change without an event.
func ReadsClock(name string) bool { return slices.Contains(clockFunctions, name) }

// scalar is a function that needs the statement that calls it.
type scalar func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value)

// Register adds the functions to a connection. current returns the statement that it is preparing
// or running, and never nil.
func Register(c *sqlite3.Conn, current func() *Statement) error {
	const flags = sqlite3.DETERMINISTIC | sqlite3.INNOCUOUS
	const anyNumber = -1
	create := func(name string, args int, f scalar) error {
		err := c.CreateFunction(name, args, flags, func(ctx sqlite3.Context, args ...sqlite3.Value) { f(current(), ctx, args) })
		if !slices.Contains(sourcedFunctions, name) {
			return err
		}
		for from := range Measured {
			err = errors.Join(err, c.CreateFunction(from.Variant(name), args, flags, func(ctx sqlite3.Context, args ...sqlite3.Value) {
				s := current()
				s.Within(from, func() { f(s, ctx, args) })
			}))
		}
		return err
	}
	createAggregate := func(name string, start func(*Statement) sqlite3.WindowFunction) (err error) {
		for from := range Measured + 1 {
			err = errors.Join(err, c.CreateWindowFunction(from.Variant(name), 1, flags, func() sqlite3.AggregateFunction {
				return sourcedAggregate{start(current()), current(), from}
			}))
		}
		return err
	}
	return errors.Join(
		create(Add, 2, addition.call),
		create(Sub, 2, subtraction.call),
		create(Mul, 2, multiplication.call),
		create(Div, 2, divide(nil)),
		create(DivUntyped, 2, divide(lostRemainder)),
		create(DivSum, 2, divide(sumRemainder)),
		create(DivFloored, 2, divideFloored),
		create(DivDecimal, 2, divideDecimals),
		create(Mod, 2, remainder),

		createAggregate("sum", func(s *Statement) sqlite3.WindowFunction { return &sum{statement: s} }),
		createAggregate("total", func(s *Statement) sqlite3.WindowFunction { return &total{sum{statement: s}} }),
		createAggregate(Avg, func(s *Statement) sqlite3.WindowFunction { return &average{sum{statement: s}} }),
		create(CheckAverage, 1, checkAverage),
		create(CheckNegated, 1, checkNegated),
		create(CheckNumeral, 1, checkNumeral),

		create("round", 1, round),
		create("round", 2, round),
		create("trunc", 2, truncToPlaces),
		create("mod", 2, mod),
		create("pow", 2, pow),
		create("power", 2, pow),
		create("sqrt", 1, sqrt),
		create("ln", 1, logarithm(math.Log)),
		create("log", 1, logarithm(log10)),
		create("log10", 1, logarithm(log10)),
		create(Printed, 3, printed),
		create(DecimalText, 2, decimalText),

		create(JSONValue, 1, jsonValue),
		c.CreateFunction(JSONDigits, 1, flags|sqlite3.RESULT_SUBTYPE, func(ctx sqlite3.Context, args ...sqlite3.Value) { jsonDigits(current(), ctx, args) }),
		create(JSONText, 1, jsonText),
		c.CreateFunction(JSONExtract, 1, flags|sqlite3.RESULT_SUBTYPE, func(ctx sqlite3.Context, args ...sqlite3.Value) { jsonExtract(current(), ctx, args) }),
		create(CheckItems, 3, checkItems),
		c.CreateCollation(JSONOrder, compareJSON),

		create(ToReal, 1, convertToReal),
		create(ToInteger, 1, convertToInteger),
		create(ToNumber, 1, convertToNumber(usedAsNumber)),
		create(TryNumber, 1, convertToNumber(nil)),
		create(ToBoolean, 1, convertToBoolean(usedAsBoolean)),
		create(TryBoolean, 1, convertToBoolean(nil)),
		create(CastTime, 1, convertToTime(StoredTime, usedAsTime)),
		create(ToTime, 1, convertToTime(storedIfISO, usedAsTime)),
		create(TryTime, 1, convertToTime(storedIfISO, nil)),
		create(LikeDatetime, 1, shortenTime(".000000")),
		create(LikeDate, 1, shortenTime("T00:00:00.000000")),
		create(Compare, 2, compareUntyped(true)),
		create(Differ, 2, compareUntyped(false)),
		create(Between, 3, between),
		create(BooleanText, 1, booleanText),
		create(LikeTime, 1, likeTime),
		create(SubDays, 2, subtractDays),
		create(TextBefore, 1, dayBound(-2, "")),
		create(TextAfter, 1, dayBound(2, "\xff")),
		create(CheckAmounts, 2, checkValues(orderedByType, IsNumber)),
		create(CheckMatch, 2, checkValues(matchedByType, IsNumber)),
		create(CheckSeries, 1, checkSeries),
		create(CheckSum, 1, checkSum),
		create(CheckOrder, 2, checkValues(orderedByType, func(string) bool { return true })),

		create("now", 0, now),
		create("date", anyNumber, date),
		create("time", anyNumber, timeAsText(reading.appendTime)),
		create("datetime", anyNumber, timeAsText(reading.appendDatetime)),
		create(ExactDatetime, anyNumber, timeAsText(reading.appendStored)),
		create(FractionDatetime, anyNumber, timeAsText(reading.appendWithFraction)),
		create(EquatedDatetime, anyNumber, equatedDatetime),
		create(SameSecond, 2, sameSecond),
		create("julianday", anyNumber, julianday),
		create("unixepoch", anyNumber, unixepoch),
		create("strftime", anyNumber, strftime),
		create("timediff", 2, timediff),
		create("local", 2, local),
		create("utc", 2, utc),

		create(Like, 2, like),
		create(Like, 3, like),
		create(LikeCall, 2, likeCall),
		create(LikeCall, 3, likeCall),
		create("lower", 1, toCase(unicode.LowerCase)),
		create("upper", 1, toCase(unicode.UpperCase)),
		create("matches", anyNumber, matchesWords),
		c.CreateCollation("NOCASE", compareFolded),
		c.CollationNeeded(createUnicode),

		// SQLite's own take quadratic time.
		c.CreateFunction("instr", 2, flags, unlessNull(instr)),
		c.CreateFunction("replace", 3, flags, replace),
		c.CreateFunction("trim", 2, flags, unlessNull(trim(strings.TrimFunc))),
		c.CreateFunction("ltrim", 2, flags, unlessNull(trim(strings.TrimLeftFunc))),
		c.CreateFunction("rtrim", 2, flags, unlessNull(trim(strings.TrimRightFunc))),
	)
}
