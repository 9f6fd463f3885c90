package definition

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// Column is a member of a view's states that SQL can see.
type Column struct {
	Name   string
	Type   firn.ColumnType
	Places int // of a decimal: the digits after the point that are always shown

	times *timeReader // of a time(ZONE); nil for a plain time
}

// BuiltInColumns has the columns of every view, and their names in a build's tables.
var BuiltInColumns = map[string]string{"_key": "key", "_position": "since", "_partial": "partial"}

// StoredName returns the name of a view's i-th column in a build's tables.
func StoredName(i int) string { return "c" + strconv.Itoa(i) }

// sqlTypes has the declared type for each type of column. SQLite takes a column's affinity from
// the words in it, and reports it with each answer. BLOB gives none.
var sqlTypes = map[firn.ColumnType]string{
	firn.TextColumn: "TEXT", firn.IntegerColumn: "INTEGER", firn.RealColumn: "REAL", firn.DecimalColumn: "DECIMAL_BLOB",
	firn.BooleanColumn: "BOOLEAN", firn.TimeColumn: "TIME_TEXT", firn.JSONColumn: "JSON_TEXT", firn.BlobColumn: "BLOB",
}

var decimalWithPlaces = regexp.MustCompile(`^decimal\(([0-9])\)$`)

const columnNameBytesMax = 128

func newColumn(name, typ string) (Column, error) {
	c := Column{Name: name, Type: firn.ColumnType(typ), Places: 2}
	if m := decimalWithPlaces.FindStringSubmatch(typ); m != nil {
		c.Type, c.Places = firn.DecimalColumn, int(m[1][0]-'0')
	}
	if m := timeWithZone.FindStringSubmatch(typ); m != nil {
		times, err := newTimeReader(m[1], m[2])
		if err != nil {
			return c, fmt.Errorf("the column %.64q: %w", name, err)
		}
		c.Type, c.times = firn.TimeColumn, times
	}
	switch {
	case name == "" || len(name) > columnNameBytesMax || strings.ContainsFunc(name, unicode.IsControl):
		return c, fmt.Errorf("the column %.64q needs a name of 1 to %d bytes without control characters", name, columnNameBytesMax)
	case name[0] == '_':
		return c, fmt.Errorf("the column %q begins with '_', which is reserved for Firn's own columns; copy the field to another name in a rule", name)
	case sqlTypes[c.Type] == "" && strings.HasPrefix(typ, "decimal("):
		return c, fmt.Errorf("the column %q has the type %.40q, but decimal(PLACES) takes one number from 0 to 9; it sets only the places that are always shown, and a plain decimal keeps all of up to %d digits", name, typ, decimal.LongDigits)
	case sqlTypes[c.Type] == "" || c.Type == firn.BlobColumn:
		return c, fmt.Errorf("the column %q has the unknown type %.40q; use text, integer, real, decimal, decimal(PLACES), boolean, time or json", name, typ)
	}
	return c, nil
}

// IsColumnName reports whether a view may have a column of this name.
func IsColumnName(name string) bool {
	_, err := newColumn(name, string(firn.TextColumn))
	return err == nil
}

// Declared returns the column's type in CREATE TABLE.
func (c Column) Declared() string {
	switch c.Type {
	case firn.DecimalColumn:
		return fmt.Sprintf("%s(%d)", sqlTypes[c.Type], c.Places)
	case firn.TimeColumn:
		return sqlTypes[c.Type] + " COLLATE " + sqlfunc.Instant
	}
	return sqlTypes[c.Type]
}

// ColumnDeclared returns the column, without a name, that SQLite has reported with a type.
func ColumnDeclared(declared string) (c Column) {
	declared, places, _ := strings.Cut(declared, "(")
	for typ, name := range sqlTypes {
		if name == declared {
			c.Type = typ
		}
	}
	c.Places, _ = strconv.Atoi(strings.TrimSuffix(places, ")"))
	return c
}

// Value turns a member of a state into what SQLite stores: nil, int64, float64 or string.
func (c *Column) Value(member any) (any, error) {
	if member == nil {
		return nil, nil
	}
	text, isText := member.(string)
	number, isNumber := member.(json.Number)
	advice := "correct the rule, or give the column another type"
	switch c.Type {
	case firn.TextColumn:
		if isText {
			return member, nil
		}
	case firn.IntegerColumn:
		if n, ok := wholeNumber(number); isNumber && ok {
			return n, nil
		}
	case firn.RealColumn:
		if f, err := number.Float64(); isNumber && err == nil {
			return f, nil
		}
	case firn.DecimalColumn:
		if x, ok := ParseDecimal(text + string(number)); ok {
			return sqlfunc.StoredDecimal(decimal.FractionOfLong(x)), nil
		}
		advice = fmt.Sprintf("a decimal is a number like 9.50, with at most %d digits; correct the rule, or give the column another type", decimal.LongDigits)
	case firn.BooleanColumn:
		if truth, ok := member.(bool); ok {
			return firn.SQLValue(truth)
		}
	case firn.TimeColumn:
		if c.times != nil {
			if instant, ok := c.times.stored(text + string(number)); ok {
				return instant, nil
			}
			advice = fmt.Sprintf("%s cannot read that; correct the rule, or the format in time(ZONE, FORMAT)", c.times)
			break
		}
		if instant, ok := sqlfunc.StoredTime(text); ok && instant == text {
			return member, nil // which saves an allocation
		} else if ok {
			return instant, nil
		}
		advice = "a time is text like 2026-03-01T14:30:00Z or 2026-03-01"
	case firn.JSONColumn:
		return memberJSON(member), nil
	}
	return nil, c.misfit(member, advice)
}

func (c *Column) misfit(member any, advice string) error {
	return fmt.Errorf("the column %s is of type %s, and the state has %.60s; %s", c.Name, c.Type, memberJSON(member), advice)
}

// ParseDecimal reads a number that a decimal column takes, such as -12.50 or 1e3.
func ParseDecimal(text string) (_ decimal.Long, ok bool) {
	if !sqlfunc.IsNumber(text) || strings.TrimSpace(text) != text {
		return decimal.Long{}, false
	}
	x, _ := decimal.ParseLong(text) // an exponent that it cuts is out of range anyway
	return x, x.Len() <= decimal.LongDigits && max(x.Magnitude(), 1-x.Magnitude()) <= decimal.LongDigits
}

// wholeNumber also accepts numbers such as 3.0 and 1e3.
func wholeNumber(number json.Number) (int64, bool) {
	if n, err := number.Int64(); err == nil {
		return n, true
	}
	f, exact := decimal.Parse(string(number))
	return int64(f), exact && f == math.Trunc(f) && math.Abs(f) < 1<<53
}

// memberJSON returns a member of a state as JSON.
func memberJSON(member any) string {
	switch member := member.(type) {
	case string:
		return string(jsonline.AppendString(nil, member))
	case json.RawMessage:
		return string(member)
	}
	return fmt.Sprint(member)
}
