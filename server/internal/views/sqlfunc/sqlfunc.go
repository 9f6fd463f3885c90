// Package sqlfunc has the functions and collations that Firn adds to SQLite, or replaces in it.
//
// SQLite computes in binary, knows the case of ASCII only, and answers 0 or NULL for a value that
// it does not understand. These functions give the answer that PostgreSQL gives, or else an
// error. They decide by values; package sqlrewrite decides what follows from the statement.
//
// A query cannot be halted inside a function of this package, so each takes linear time between two
// calls of SQLite. Such a call panics once the query is halted, so no lock is held during one. The
// bytes of an argument belong to SQLite, and are not kept.
package sqlfunc

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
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
		avg ceil ceiling cume_dist floor mod percent_rank trunc
		acos acosh asin asinh atan atan2 atanh cos cosh degrees exp ln log log10 log2 pi pow power radians sin sinh sqrt
		tan tanh pg_input_is_valid
		-> ->> json json_array json_array_length json_extract json_group_array json_group_object json_insert json_object
		json_quote json_remove json_replace json_set json_type json_valid`)

	// clockFunctions can read the clock, so the answer may change without an event.
	clockFunctions = strings.Fields(`now date time datetime julianday unixepoch strftime timediff local utc current_date current_time current_timestamp`)
)

// Names returns the functions that a user may write.
func Names() []string { return slices.Concat(plainFunctions, clockFunctions) }

// Allowed reports whether a statement may call a function, whose name is in lower case. Only a
// rewritten one can have the prefix of this package's own.
func Allowed(name string) bool {
	return slices.Contains(plainFunctions, name) || ReadsClock(name) || strings.HasPrefix(name, "_firn_")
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
	createWith := func(flags sqlite3.FunctionFlag, name string, args int, f scalar) error {
		return c.CreateFunction(name, args, flags, func(ctx sqlite3.Context, args ...sqlite3.Value) {
			s := current()
			f(s, ctx, args)
			s.report(ctx)
		})
	}
	create := func(name string, args int, f scalar) error { return createWith(flags, name, args, f) }
	createVariants := func(name string, args int, f computation) (err error) {
		for arithmetic := range Quotients + 1 {
			err = errors.Join(err, c.CreateFunction(arithmetic.Variant(name), args, flags, func(ctx sqlite3.Context, args ...sqlite3.Value) {
				s := current()
				f(calculator{s, arithmetic}, ctx, args)
				s.report(ctx)
			}))
		}
		return err
	}
	createAggregate := func(name string, start func(sum) sqlite3.WindowFunction) (err error) {
		for arithmetic := range Quotients + 1 {
			err = errors.Join(err, c.CreateWindowFunction(arithmetic.Variant(name), 1, flags, func() sqlite3.AggregateFunction {
				return start(sum{calculator: calculator{current(), arithmetic}})
			}))
		}
		return err
	}
	for name := range partialFunctions {
		if err := create(name, 1, partial(name)); err != nil {
			return err
		}
	}
	const keepsJSON = flags | sqlite3.SUBTYPE | sqlite3.RESULT_SUBTYPE
	return errors.Join(
		createVariants(Add, 2, addition.call),
		createVariants(Sub, 2, subtraction.call),
		createVariants(Mul, 2, multiplication.call),
		createVariants(Div, 2, division.call),
		createVariants(DivUntyped, 2, untypedDivision.call),
		createVariants(DivEvenly, 2, evenDivision.call),
		createVariants(DivFloored, 2, flooredDivision.call),
		createVariants(DivDecimal, 2, decimalDivision.call),
		createVariants(Mod, 2, remainder.call),

		createAggregate("sum", func(s sum) sqlite3.WindowFunction { return &s }),
		createAggregate("total", func(s sum) sqlite3.WindowFunction { return &total{s} }),
		createAggregate(Avg, func(s sum) sqlite3.WindowFunction { return &average{s} }),

		createVariants("round", 1, round),
		createVariants("round", 2, round),
		createVariants("trunc", 1, roundTowards(decimal.Truncate)),
		createVariants("trunc", 2, roundTowards(decimal.Truncate)),
		createVariants(Floor, 1, roundTowards(decimal.Floor)),
		createVariants(Ceiling, 1, roundTowards(decimal.Ceiling)),
		createVariants(Abs, 1, abs),
		createVariants("mod", 2, mod),
		createVariants("pow", 2, pow),
		createVariants("power", 2, pow),
		create("log", 2, logToBase),
		create(Finite, 1, finite),
		create(Format, 3, format),
		create(Printed, 4, printed),
		createWith(sqlite3.INNOCUOUS, PrintedAgain, 4, printed),
		create(Formatted, 2, formatted),
		create(DecimalText, 2, decimalText),
		create(Text, 1, toText),
		create(Quote, 1, quote),

		create(Key, 1, toKey(false)),
		createWith(keepsJSON, Sortable, 1, toKey(true)),
		createWith(keepsJSON, Value, 1, toValue),
		create(Plain, 1, ofLong(nearestReal)),
		create(Bound, 2, ofLong(integerBound)),
		create(Scaled, 3, scaled),
		c.CreateCollation(ByNumber, numbersFirst(bytes.Compare)),
		c.CreateCollation(Instant, numbersFirst(CompareInstants)),

		createWith(flags|sqlite3.RESULT_SUBTYPE, JSONValue, anyNumber, jsonValue),
		create(JSONText, 1, jsonText),
		create(JSONReal, 1, jsonReal),
		createWith(flags|sqlite3.RESULT_SUBTYPE, JSONExtract, anyNumber, jsonExtract),
		createWith(keepsJSON, ToJSON, 1, toJSON),
		createWith(flags|sqlite3.RESULT_SUBTYPE, Embed, 1, embed),
		create(Array, 1, array),
		create(Items, 3, items),
		createWith(keepsJSON, Item, 1, item),
		create(ItemType, 2, itemType),
		c.CreateCollation(JSONOrder, compareJSON),

		create("pg_input_is_valid", 2, inputIsValid),
		create(ToDecimal, 3, toDecimal),
		create(ToReal, 1, toReal),
		create(ToInteger, 1, toInteger(true)),
		create(ToWhole, 1, toInteger(false)),
		create(Limit, 1, countExcept(math.MinInt64, -2, "LIMIT", "use a number of rows, or -1 for all, as in coalesce(:n, -1)")),
		create(Offset, 1, countExcept(math.MinInt64, -1, "OFFSET", "use 0 for the first page")),
		create(Step, 1, countExcept(0, 0, "the step of generate_series", "use a positive or a negative number")),
		create(Distance, 1, countExcept(math.MinInt64, math.MinInt64, "the offset of lag or lead", "use a number of rows")),
		create(ToNumber, 1, toNumber),
		create(TryNumber, 1, tryNumber),
		create(ToTruth, 1, convertToTruth),
		create(TryBoolean, 1, tryBoolean),
		create(CastTime, 1, convertToTime(StoredTime, func(string) bool { return false })),
		create(ToTime, 1, convertToTime(storedIfISO, isPartOfTime)),
		create(OrderTime, 1, convertToTime(storedIfISO, sortsBesideTimes)),
		create(TryTime, 1, convertToTime(storedIfISO, func(string) bool { return true })),
		create(LikeDatetime, 1, shortenTime(".000000")),
		create(LikeDate, 1, shortenTime("T00:00:00.000000")),
		create(Compare, 3, compareUntyped),
		create(Differ, 2, compareUntyped),
		createWith(keepsJSON, NullIf, 2, nullIf),
		create(Between, 4, between),
		create(BooleanText, 1, booleanText),
		create(LikeTime, 1, likeTime),
		create(SubDays, 2, subtractDays),
		create(DayBound, 3, dayBound),
		create(CheckOrder, 2, checkOrder),
		createWith(keepsJSON, Match, anyNumber, match),
		create(Refuse, 2, refuse),

		create("now", 0, now),
		create("date", anyNumber, date),
		create("time", anyNumber, timeOfDay),
		create("datetime", anyNumber, timeAsText(reading.appendDatetime)),
		create(ExactDatetime, anyNumber, timeAsText(reading.appendStored)),
		create(FractionDatetime, anyNumber, timeAsText(reading.appendWithFraction)),
		create("julianday", anyNumber, julianday),
		create("unixepoch", anyNumber, unixepoch),
		create("strftime", anyNumber, strftime),
		create("timediff", 2, timediff),
		create("local", 2, local),
		create("utc", 2, utc),

		create(Like, 2, like),
		create(Like, 3, like),
		create(PlainPattern, 1, plainPattern),
		create(LikeCall, 2, likeCall),
		create(LikeCall, 3, likeCall),
		create("lower", 1, toCase(unicode.LowerCase)),
		create("upper", 1, toCase(unicode.UpperCase)),
		create("matches", anyNumber, matchesWords),
		c.CreateCollation("NOCASE", numbersFirst(compareFolded)),
		c.CollationNeeded(createUnicode),

		// SQLite's own take quadratic time.
		c.CreateFunction("instr", 2, flags, unlessNull(instr)),
		c.CreateFunction("replace", 3, flags, replace),
		c.CreateFunction("trim", 2, flags, unlessNull(trim(strings.TrimFunc))),
		c.CreateFunction("ltrim", 2, flags, unlessNull(trim(strings.TrimLeftFunc))),
		c.CreateFunction("rtrim", 2, flags, unlessNull(trim(strings.TrimRightFunc))),
	)
}
