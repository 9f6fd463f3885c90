package query

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/query/sqlrewrite"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// collect runs a statement to its end. A slow client then holds no snapshot.
func (r *run) collect(stmt *sqlite3.Stmt) (result firn.SQLResult, err error) {
	columns := make([]definition.Column, stmt.ColumnCount())
	isJSON := make([]bool, len(columns))
	numbers := r.rewritten.Numbers
	if len(numbers) != len(columns) {
		numbers = slices.Repeat([]sqlrewrite.Numbers{{Real: true}}, len(columns))
	}
	bytes := 0
	for i := 0; i < len(columns) && bytes <= firn.SQLAnswerBytesMax; i++ {
		columns[i] = definition.ColumnDeclared(stmt.ColumnDeclType(i))
		if types := r.rewritten.DeclaredTypes; len(types) == len(columns) {
			columns[i] = definition.ColumnDeclared(types[i])
		}
		if columns[i].Name = stmt.ColumnName(i); columns[i].Name == "_until" && columns[i].Type == "" {
			columns[i].Type = firn.IntegerColumn // it is computed, and often all NULL
		}
		bytes += jsonBytes(columns[i].Name)
	}
	for bytes <= firn.SQLAnswerBytesMax && stmt.Step() {
		row := make([]any, len(columns))
		bytes += len("[],")
		for i := 0; i < len(row) && bytes <= firn.SQLAnswerBytesMax; i++ { // one row can have gigabytes
			row[i] = valueIn(stmt, i, numbers[i])
			if text, ok := row[i].(string); ok {
				if !utf8.ValidString(text) {
					row[i] = strings.ToValidUTF8(text, "\uFFFD")
				}
				isJSON[i] = isJSON[i] || stmt.ColumnValue(i).Subtype() == sqlfunc.JSONSubtype
			}
			bytes += jsonBytes(row[i]) + addedZeros(row[i], numbers[i]) + len(",")
		}
		result.Rows = append(result.Rows, row)
	}
	if bytes > firn.SQLAnswerBytesMax {
		return result, firn.Errorf(firn.ErrTooLarge, "the result exceeds %d MiB at row %d; add a LIMIT, and page by _key or position", firn.SQLAnswerBytesMax>>20, len(result.Rows))
	}
	if err := stmt.Err(); err != nil {
		return result, err
	}
	result.Columns = make([]firn.Column, 0, len(columns))
	scratch := make([]any, len(result.Rows))
	for i, c := range columns {
		if err := r.ctx.Err(); err != nil { // which passes the core on
			return result, err
		}
		if slices.Contains(r.rewritten.InSeconds, i) {
			cutToSeconds(result.Rows, i)
		}
		if c.Type == "" && isJSON[i] {
			c.Type = firn.JSONColumn
		}
		column := firn.Column{Name: c.Name}
		if types := r.rewritten.Types; len(types) == len(columns) {
			column.StaticType, column.Scale = types[i], r.rewritten.Scales[i]
		}
		column.Type = r.convert(result.Rows, i, c, numbers[i], scratch)
		if column.StaticType == firn.RealColumn && column.Type == firn.DecimalColumn && !r.decimals {
			column.StaticType = firn.DecimalColumn // or a file with a fixed schema would round it
		}
		result.Columns = append(result.Columns, column)
	}
	return result, nil
}

// valueIn returns a value of a row as SQLite has it, and a long number as a [decimal.Fraction].
func valueIn(stmt *sqlite3.Stmt, i int, numbers sqlrewrite.Numbers) (value any) {
	if !numbers.Encoded {
		return schema.PlainValue(stmt, i)
	}
	if stmt.ColumnType(i) == sqlite3.TEXT {
		value = sqlfunc.Decode(stmt.ColumnRawText(i))
	} else {
		value = schema.PlainValue(stmt, i)
	}
	switch n, isInteger := value.(int64); {
	case isInteger && math.Abs(float64(n)) >= 1<<53 && (numbers.NeverInteger || numbers.Fractions):
		return decimal.FractionOfNumber(decimal.Number{Units: n})
	case isInteger && numbers.NeverInteger:
		return float64(n)
	}
	return value
}

// cutToSeconds removes the fractions that datetime has kept for a comparison.
func cutToSeconds(rows [][]any, i int) {
	for _, row := range rows {
		if text, _ := row[i].(string); len(text) == len(time.DateTime+".000000") && sqlfunc.IsTimePrefix(text) {
			row[i] = text[:len(time.DateTime)]
		}
	}
}

// jsonBytes returns about how long a value is in JSON, and at least what it takes in memory.
func jsonBytes(value any) int {
	const least = 8
	switch value := value.(type) {
	case string:
		n := len(value) + 2
		for i := range len(value) {
			if c := value[i]; c < ' ' {
				n += 5
			} else if c == '"' || c == '\\' {
				n++
			}
		}
		return max(least, n)
	case []byte:
		return least + len(value)*4/3
	case int64:
		return max(least, len(strconv.AppendInt(make([]byte, 0, 20), value, 10)))
	case float64:
		return 3 * least
	case decimal.Fraction:
		return len(sqlfunc.Digits(value))
	}
	return least
}

// addedZeros returns about how much longer than [jsonBytes] a number can be as a decimal.
func addedZeros(value any, numbers sqlrewrite.Numbers) int {
	const exponentMax = 324
	if f, _ := value.(float64); !numbers.Real && needsExponent(f) {
		return exponentMax
	}
	return max(0, numbers.Places-firn.ShortScale)
}

func needsExponent(f float64) bool { return f != 0 && (math.Abs(f) <= 1e-30 || math.Abs(f) >= 1e45) }

// convert gives the values of a column their Go type, and returns the column's. That is the
// declared one or, for a computed column or a UNION, the first that fits all values.
func (r *run) convert(rows [][]any, i int, declared definition.Column, numbers sqlrewrite.Numbers, scratch []any) firn.ColumnType {
	fractions := definition.Column{Type: firn.RealColumn}
	switch {
	case numbers.Decimal && numbers.Sized:
		fractions = definition.Column{Type: firn.DecimalColumn, Places: numbers.Places}
	case numbers.Cast && !numbers.Real:
		fractions = definition.Column{Type: firn.DecimalColumn, Places: max(numbers.Places, r.places)}
	case r.decimals, slices.ContainsFunc(rows, func(row []any) bool { return r.needsDecimal(row[i], numbers) }):
		fractions = definition.Column{Type: firn.DecimalColumn, Places: r.places}
	}
	if numbers.Decimal && declared.Type != firn.DecimalColumn {
		declared.Type, declared.Places = fractions.Type, fractions.Places
	}
	if !slices.ContainsFunc(rows, func(row []any) bool { return row[i] != nil }) {
		return declared.Type
	}
	for _, c := range []definition.Column{declared, {Type: firn.IntegerColumn}, fractions, {Type: firn.TimeColumn}, {Type: firn.TextColumn}, {Type: firn.BlobColumn}} {
		if !convertTo(rows, i, c, numbers, scratch) {
			continue
		}
		for n, row := range rows {
			row[i] = scratch[n]
		}
		return c.Type
	}
	for _, row := range rows {
		_, isReal := row[i].(float64)
		if long, isLong := row[i].(decimal.Fraction); isLong && long.Ends() || (isLong || isReal) && numbers.Cast || r.needsDecimal(row[i], numbers) {
			row[i] = cmp.Or(valueAs(definition.Column{Type: firn.DecimalColumn, Places: fractions.Places}, row[i]), row[i])
		} else if isLong {
			row[i] = long.Float()
		}
	}
	return ""
}

// needsDecimal reports whether a real would lose digits of a value. A quotient of short numbers may
// lose those beyond a real's, unless they are cents: else the type of an average would depend on its count.
func (r *run) needsDecimal(value any, numbers sqlrewrite.Numbers) bool {
	const centsMagnitudeMax = decimal.Digits - 2
	if f, _ := value.(float64); math.Abs(f) >= 1<<53 && !numbers.Real && !numbers.Quotients {
		_, isShort := decimal.Of(f) // else it is an id, say, whose digits only happen to identify a real
		return !isShort && !needsExponent(f)
	}
	x, isLong := value.(decimal.Fraction)
	if !isLong || numbers.Real {
		return false
	}
	_, isHeld := x.AsFloat()
	isExpected := x.Ends() && (!numbers.Quotients || r.functions.HasReadLong)
	losesCents := x.Magnitude() > centsMagnitudeMax && !needsExponent(x.Float())
	return !isHeld && (isExpected || losesCents || x.Float() == 0)
}

// convertTo puts the values of a column into converted, and reports whether all fit.
func convertTo(rows [][]any, i int, c definition.Column, numbers sqlrewrite.Numbers, converted []any) bool {
	for n, row := range rows {
		f, _ := row[i].(float64)
		staysReal := numbers.Real && needsExponent(f) && c.Type == firn.DecimalColumn
		if converted[n] = valueAs(c, row[i]); converted[n] == nil && row[i] != nil || staysReal {
			return false
		}
	}
	return true
}

// valueAs returns a value in a column's Go type; nil if it does not fit.
func valueAs(c definition.Column, value any) any {
	switch v := value.(type) {
	case int64:
		switch {
		case c.Type == firn.IntegerColumn:
			return value
		case c.Type == firn.BooleanColumn && (v == 0 || v == 1):
			return v == 1
		case c.Type == firn.DecimalColumn:
			return json.Number(sqlfunc.WithPlaces(strconv.FormatInt(v, 10), c.Places))
		case c.Type == firn.RealColumn && int64(float64(v)) == v:
			return float64(v)
		}
	case float64:
		if c.Type == firn.RealColumn {
			return value
		} else if c.Type == firn.DecimalColumn && !math.IsInf(v, 0) {
			return json.Number(sqlfunc.WithPlaces(strconv.FormatFloat(cmp.Or(v, 0), 'f', -1, 64), c.Places)) // 0 has no sign
		}
	case decimal.Fraction:
		if c.Type == firn.RealColumn {
			return v.Float()
		} else if c.Type == firn.DecimalColumn {
			return json.Number(sqlfunc.WithPlaces(sqlfunc.Digits(v), c.Places))
		}
	case string:
		if c.Type == firn.TextColumn {
			return value
		}
		return textAs(c.Type, v)
	case []byte:
		if c.Type == firn.BlobColumn {
			return value
		}
	}
	return nil
}

func textAs(typ firn.ColumnType, text string) any {
	switch {
	case typ == firn.JSONColumn && jsonline.Valid([]byte(text)):
		return json.RawMessage(text)
	case typ == firn.TimeColumn && sqlfunc.LooksStored(text):
		if t, err := time.Parse(firn.SQLTimeLayout, text); err == nil {
			return t
		}
	}
	return nil
}
