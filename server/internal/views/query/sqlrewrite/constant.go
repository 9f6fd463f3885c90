package sqlrewrite

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// content says as what a literal or an argument can be read. Nothing else about its value decides
// how a statement is rewritten.
type content uint32

const (
	isEmpty        content = 1 << iota // '' or 0
	isNumeral                          // '-9.50'
	isDigits                           // '007'
	isLikeNumber                       // '1,250.00'
	isTruth                            // 'true' or 'yes'
	isJSONBoolean                      // 'true' or 'false'
	isTimePrefix                       // '2026-03', or the number 2026
	isOtherDate                        // '03/01/2026': has digits, and does not begin with a year and a month
	isJSON                             // begins as a string, an array or an object
	isPlainPattern                     // for which SQLite's LIKE is right
	isList                             // '[1, 2]'
	isObject                           // '{"a": 1}'
	isLikeTime                         // '2026-02-30'
	isSubsec                           // the modifier that adds a fraction to seconds
	isWhole                            // a decimal that is bound as an integer
	isMinusOne                         // the divisor with which an integer can overflow
	isNegative                         // an integer below 0
	isAboveOne                         // an integer
	isLong                             // as a number, neither an integer nor a real holds it
	isDifference                       // '+0000-00-02 00:00:00.000', as timediff writes it

	// Results of date functions.
	isJulianDay
	isTimeOfDay // '09:30:00'
	isTimeField // the digits of one field, such as the hour

	isAlwaysTrue // a condition, with these arguments
)

func (v value) is(c content) bool { return v.content&c != 0 }

// spellsScalar reports whether constant text is how JSON writes a number or a boolean.
func (v value) spellsScalar() bool { return v.constant && v.is(isNumeral|isJSONBoolean) }

// isBit reports whether the value is the constant 0 or 1.
func (v value) isBit() bool { return v.constant && v.isInteger() && !v.is(isNegative|isAboveOne) }

func (c content) when(condition bool) content {
	if condition {
		return c
	}
	return 0
}

// likeTime leaves out '0000-00-00' and '9999-99-99', which are meant to sort first and last.
var likeTime = regexp.MustCompile(`^[12]\d{3}-\d\d?-\d[-+:.\dTZ ]*$`)

func textConstant(text string) value {
	const digits, month = "0123456789", len("2006-01")
	v := value{kind: textKind, constant: true}
	if text == "" {
		v.content = isEmpty
		return v
	}
	_, truth := sqlfunc.ParseTruth(text)
	v.content = isNumeral.when(sqlfunc.IsNumber(text)) |
		isLong.when(sqlfunc.IsLong([]byte(text))) |
		isDifference.when(len(text) == len("+0000-00-02 00:00:00.000") && (text[0] == '+' || text[0] == '-')) |
		isDigits.when(strings.Trim(text, digits) == "") |
		isLikeNumber.when(strings.Trim(text, digits+",.' -") == "") |
		isTruth.when(truth) |
		isJSONBoolean.when(text == "true" || text == "false") |
		isPlainPattern.when(sqlfunc.IsPlainPattern(text)) |
		isSubsec.when(strings.EqualFold(text, "subsec") || strings.EqualFold(text, "subsecond")) |
		isTimePrefix.when(sqlfunc.IsTimePrefix(text)) |
		isOtherDate.when(strings.ContainsAny(text, digits) && !sqlfunc.IsTimePrefix(text[:min(len(text), month)])) |
		isJSON.when(strings.ContainsAny(text[:1], `"[{`) || text == "null") |
		isLikeTime.when(likeTime.MatchString(text)) |
		isObject.when(text[0] == '{' && json.Valid([]byte(text))) |
		isList.when(text[0] == '[' && json.Valid([]byte(text)))
	v.layout, v.clock = layoutOf(text)
	return v
}

func hasZone(text string) bool {
	ts, err := times.Scan(text)
	return err == nil && ts.HasZone
}

func layoutOf(text string) (layout, clock) {
	const date = len(time.DateOnly)
	switch t, isTime := sqlfunc.ParseTime(text); {
	case !isTime:
		return noLayout, anyClock
	case len(text) == date:
		return dateLayout, anyClock
	case text == t.Format(firn.SQLTimeLayout):
		return storedLayout, utcClock
	case hasZone(text):
		return anyLayout, utcClock
	case text == t.Format(time.DateTime):
		return datetimeLayout, anyClock
	}
	return anyLayout, anyClock
}

func integerConstant(n int64) value {
	size := isNegative.when(n < 0) | isMinusOne.when(n == -1) | isEmpty.when(n == 0) | isAboveOne.when(n > 1)
	return value{kind: integerKind, constant: true, content: size | isTimePrefix.when(1000 <= n && n <= 9999)}
}

var fractionConstant = value{kind: fractionKind, constant: true, float: true}

func literal(e *ast.Literal) value {
	switch e.Kind {
	case ast.LitInteger:
		if n, err := strconv.ParseInt(e.Value, 10, 64); err == nil {
			return integerConstant(n)
		}
		if strings.ContainsAny(e.Value, "xX") {
			return value{kind: integerKind}
		}
		return fractionConstant
	case ast.LitFloat:
		return fractionLiteral(e.Value)
	case ast.LitString:
		return textConstant(e.Value)
	case ast.LitBlob:
		return value{kind: blobKind}
	case ast.LitCurrentDate:
		return value{kind: timeKind, layout: dateLayout, clock: utcClock}
	case ast.LitCurrentTimestamp:
		return value{kind: timeKind, layout: datetimeLayout, clock: utcClock}
	case ast.LitCurrentTime:
		return value{kind: textKind}
	}
	return value{kind: nullKind}
}

func (r *rewriter) parameter(p *ast.BindParam) value {
	v, known := r.arguments[p.Number]
	if !known {
		v = argumentValue(r.argument(p))
		r.arguments[p.Number] = v
	}
	r.parameters = append(r.parameters, p)
	if v.form == longForm { // which is bound as text
		r.converted(p, longForm, call(sqlfunc.ToNumber))
	}
	v.parameter, v.fromArgument = p, v.isNumber() || v.kind == nullKind
	return v
}

func argumentValue(arg any) value {
	switch arg := arg.(type) {
	case bool:
		return value{kind: booleanKind, constant: true}
	case time.Time:
		return value{kind: timeKind, layout: storedLayout, clock: utcClock, constant: true}
	case json.Number: // a decimal, also if it is whole and so is bound as an integer
		v := fractionConstant
		if n, err := arg.Int64(); err == nil {
			v.float, v.content = false, integerConstant(n).content|isWhole
		}
		v.form = longForm.when(IsLongArgument(arg))
		return v
	case json.RawMessage:
		if v := textConstant(string(arg)); v.is(isList) {
			v.kind = jsonKind
			return v
		}
	}
	plain, _ := firn.SQLValue(arg) // binding reports the error
	switch plain := plain.(type) {
	case int64:
		return integerConstant(plain)
	case float64:
		return fractionConstant
	case string:
		return textConstant(plain)
	case []byte:
		return value{kind: blobKind}
	}
	return value{kind: nullKind}
}

// IsLongArgument reports whether an argument of a rewritten statement must be bound as its text.
func IsLongArgument(arg any) bool {
	numeral, isNumber := arg.(json.Number)
	return isNumber && sqlfunc.IsLong([]byte(numeral))
}

// Shape returns all that [Rewrite] needs to know about a query's arguments, as a key for a cache.
func Shape(q *firn.SQLQuery) string {
	shape := make([]byte, 0, 64)
	add := func(arg any) {
		v := argumentValue(arg)
		shape = append(shape, byte(v.kind), byte(v.layout), byte(v.clock), byte(v.form))
		shape = binary.LittleEndian.AppendUint32(shape, uint32(v.content))
	}
	for _, arg := range q.Args {
		add(arg)
	}
	if len(q.Named) > 0 {
		for _, name := range slices.Sorted(maps.Keys(q.Named)) {
			shape = strconv.AppendQuote(shape, name)
			add(q.Named[name])
		}
	}
	return string(shape)
}

// ArgumentText returns an argument as it was written: 1.10 keeps its zero, and true is no 1.
func ArgumentText(arg any) string {
	switch arg := arg.(type) {
	case json.Number, bool:
		return fmt.Sprint(arg)
	case float64:
		return strconv.FormatFloat(arg, 'f', -1, 64)
	}
	plain, _ := firn.SQLValue(arg) // binding reports the error
	return fmt.Sprint(plain)
}

// wantText has a parameter bound as text. At the shell, a version 1.10 looks like a number.
func (r *rewriter) wantText(v value) {
	if v.parameter != nil && v.isNumber() {
		r.keep(v.parameter)
		r.textParameters = append(r.textParameters, v.parameter)
	}
}

// textArguments returns the numbers of the parameters that are bound as text. Where one is also
// used as what it was, it is converted back.
func (r *rewriter) textArguments() map[int]bool {
	if len(r.textParameters) == 0 {
		return nil
	}
	numbers, asText := map[int]bool{}, map[*ast.BindParam]bool{}
	for _, p := range r.textParameters {
		numbers[p.Number], asText[p] = true, true
	}
	var innermost findings
	for _, p := range r.parameters {
		if numbers[p.Number] && !asText[p] {
			innermost.wrap(p, call(sqlfunc.TryBoolean)) // which also reads numbers
		}
	}
	r.edits = append(innermost.edits, r.edits...)
	return numbers
}
