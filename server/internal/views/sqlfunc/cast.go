package sqlfunc

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that convert a value to a number, or fail.
const (
	ToNumber  = "_firn_number"
	ToDecimal = "_firn_decimal" // takes the digits and places of a [CastType] too
	ToReal    = "_firn_real"
	ToInteger = "_firn_integer" // drops a fraction
	ToWhole   = "_firn_whole"   // fails for a fraction
)

// The functions that return an integer, unless SQLite would silently take another one for it.
const (
	Limit    = "_firn_limit"
	Offset   = "_firn_offset"
	Step     = "_firn_step"     // of generate_series
	Distance = "_firn_distance" // of lag and lead
)

// countExcept makes a function that fails on NULL, and on the integers from low to high.
func countExcept(low, high int64, name, advice string) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		ctx.ResultValue(args[0])
		if n := args[0].Int64(); args[0].Type() == sqlite3.NULL || low <= n && n <= high {
			s.fail("%s is %s; %s", name, cmp.Or(args[0].Text(), "NULL"), advice)
		}
	}
}

// CastType is a type that CAST accepts.
type CastType struct {
	Type           firn.ColumnType
	Digits, Places int // of a decimal; without digits, it is not rounded
}

var castTypes = func() map[string]firn.ColumnType {
	all := map[string]firn.ColumnType{}
	for typ, names := range map[firn.ColumnType]string{
		firn.IntegerColumn: "integer int int2 int4 int8 int64 bigint mediumint smallint tinyint unsigned",
		firn.DecimalColumn: "decimal dec number numeric", firn.RealColumn: "real double float float4 float8 float64",
		firn.TextColumn: "text bpchar char character clob native nchar nvarchar varchar varying", firn.BlobColumn: "blob",
		firn.TimeColumn: "date datetime time timestamp timestamptz", firn.BooleanColumn: "boolean bool", firn.JSONColumn: "json jsonb",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = typ
		}
	}
	return all
}()

// typeName matches the first word of a type, and the numbers in its parentheses.
var typeName = regexp.MustCompile(`^\W*(\w+)[^(]*(?:\(\s*\+?(\d{1,4})\s*(?:,\s*([-+]?\d{1,3})\s*)?\)[^(]*)?$`)

// ParseCastType reads a type such as numeric(DIGITS, PLACES), or decimal(PLACES) as a view's definition has it.
func ParseCastType(name string) (t CastType, err error) {
	m := typeName.FindStringSubmatch(strings.ToLower(name))
	if m == nil || castTypes[m[1]] == "" {
		return t, fmt.Errorf("the type %.40s is not supported; use text, integer, real, decimal, numeric(10, 2), boolean, date, timestamp or json", name)
	}
	t.Type = castTypes[m[1]]
	t.Digits, _ = strconv.Atoi(m[2]) // without digits it is 0
	t.Places, _ = strconv.Atoi(m[3])
	if m[1] == "decimal" && len(m[2]) == 1 && m[3] == "" {
		t.Digits, t.Places = placesMax, t.Digits
	}
	return t, nil
}

func (t CastType) round(n number) (_ decimal.Fraction, fits bool) {
	x := n.exact().Round(min(t.Places, placesMax), decimal.HalfAway)
	return x, t.Digits == 0 || x.Sign() == 0 || x.Magnitude() <= int64(t.Digits-t.Places)
}

func (n number) truncated() (_ int64, fits bool) {
	if n.typ != longType && math.Abs(n.float) < 1<<53 {
		return n.integer + int64(n.float), true
	}
	return n.exact().Round(0, decimal.Truncate).AsInt()
}

func toNumber(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	s.resultNumber(ctx, s.operand(args[0]))
}

func toDecimal(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if n := s.operand(args[0]); n.typ != sqlite3.NULL {
		t := CastType{Digits: args[1].Int(), Places: args[2].Int()}
		x, fits := t.round(n)
		calculator{s, Exact}.result(ctx, x, true)
		if !fits {
			s.fail("%v is out of range for numeric(%d, %d); allow more digits, or CAST it to decimal", n, t.Digits, t.Places)
		}
	}
}

func toInteger(dropsFraction bool) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		n := s.operand(args[0])
		switch whole, fits := n.truncated(); {
		case n.typ == sqlite3.NULL:
		case !fits:
			s.fail("%v is out of range for an integer; CAST it to decimal, or to text", n)
		case !dropsFraction && n.compare(integerNumber(whole)) != 0:
			s.fail("%v is used where a whole number is needed; round it, or CAST it to integer", n)
		default:
			ctx.ResultInt64(whole)
		}
	}
}

func toReal(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch n, isNumber := numberIn(args[0]); {
	case n.typ == longType:
		calculator{s, Real}.result(ctx, n.long, true)
	case isNumber:
		ctx.ResultFloat(n.real())
	case args[0].Type() != sqlite3.NULL:
		s.resultReal(ctx, args[0].RawText())
	}
}

func (s *Statement) resultReal(ctx sqlite3.Context, text []byte) {
	if f, ok := parseReal(text); ok {
		ctx.ResultFloat(f)
	} else {
		s.failNoNumber(text)
	}
}

// parseReal refuses a number that would become 0.
func parseReal(text []byte) (_ float64, ok bool) {
	f, err := parseNumber(string(text))
	return f, err == nil && (f != 0 || compareNumerals(bytes.Trim(text, spaces), []byte("0")) == 0)
}

// inputIsValid is pg_input_is_valid(x, type), which tells whether CAST(x AS type) would succeed.
func inputIsValid(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	t, err := s.castTypes.get(args[1].RawText(), ParseCastType)
	if err != nil {
		s.fail("%v", err)
	} else if args[0].Type() != sqlite3.NULL {
		ctx.ResultBool(s.isValid(args[0], t))
	}
}

func (s *Statement) isValid(v sqlite3.Value, t CastType) (ok bool) {
	switch t.Type {
	case firn.TimeColumn:
		isText := v.Type() == sqlite3.TEXT
		_, ok = StoredTime(v.Text())
		return ok && isText
	case firn.JSONColumn:
		return json.Valid(v.RawText())
	case firn.RealColumn:
		_, ok = parseReal(v.RawText())
		return ok
	case firn.BooleanColumn:
		_, ok = truthIn(v)
		return ok
	case firn.TextColumn, firn.BlobColumn:
		return true
	}
	n, ok := s.read(v)
	if ok && t.Type == firn.IntegerColumn {
		_, ok = n.truncated()
	} else if ok {
		_, ok = t.round(n)
	}
	return ok
}
