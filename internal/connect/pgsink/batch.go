package pgsink

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// batch is a page by columns, each of which is sent as one array.
type batch struct {
	columns columns
	values  [][]any // by column, then by row
	removed []any
	unique  columns // to clear before the rows are written; see unique.go
}

func newBatch(page *wire.FeedPage) (_ *batch, err error) {
	b := &batch{values: make([][]any, len(page.Columns))}
	if b.columns, err = columnsOf(page.Columns); err != nil {
		return nil, err
	}
	for i := range b.values {
		b.values[i] = make([]any, len(page.Rows))
		for n, row := range page.Rows {
			b.values[i][n] = row[i]
		}
	}
	for _, key := range page.Removed {
		if !strings.Contains(key, "\x00") { // no table has such a key
			b.removed = append(b.removed, key)
		}
	}
	return b, nil
}

func (b *batch) writeTo(ctx context.Context, db *database, t table, staging bool) error {
	target := t.target(staging)
	if len(b.removed) > 0 {
		if err := db.exec(ctx, "DELETE FROM "+target+" WHERE _key = ANY($1::text[])", array(b.removed)); err != nil {
			return err
		}
	}
	if len(b.values[0]) == 0 {
		return nil
	}
	arrays := make([]string, len(b.values))
	for i := range arrays {
		arrays[i] = array(b.values[i])
	}
	onConflict := "ON CONFLICT (_key) DO UPDATE SET " + b.columns[1:].list("%[1]s = excluded.%[1]s")
	if staging { // a feed lists all rows in the order of their keys, and a plain INSERT is much faster
		least := slices.MinFunc(b.values[0], func(x, y any) int { return strings.Compare(x.(string), y.(string)) })
		later, err := db.query(ctx, "SELECT max(_key) >= $1 FROM "+target, least.(string))
		if err != nil {
			return err
		}
		if later[0][0] != "t" {
			onConflict = ""
		}
	}
	return db.exec(ctx, fmt.Sprintf("INSERT INTO %s (%s) SELECT %s %s", target, b.columns.list("%[1]s"), b.columns.list("unnest($%[3]d::%[2]s[])"), onConflict), arrays...)
}

// findRefused returns an error for the first value that its column's type does not take, such as text
// with a NUL character. It lets PostgreSQL decide, and halves a column until it has found the value.
// It names the row by its position, since keys may be personal data.
func (b *batch) findRefused(ctx context.Context, db *database) (err error) {
	var search func(column, from, end int) error
	search = func(column, from, end int) error {
		c := b.columns[column]
		err := db.exec(ctx, "SELECT cardinality($1::"+c.typ+"[])", array(b.values[column][from:end]))
		if !isAboutValue(err) {
			return err
		}
		if end-from == 1 {
			return valueError{from, column, firn.Errorf(firn.ErrProgram, "PostgreSQL cannot store %s of the row with _position %v as %s (SQLSTATE %s), such as a NUL character or a huge number; "+
				"nothing is lost: append a correction, or change the view's rule", quoted(c.name), b.values[len(b.values)-2][from], c.typ, stateOf(err))}
		}
		if err := search(column, from, (from+end)/2); err != nil {
			return err
		}
		return search(column, (from+end)/2, end)
	}
	for column := 0; column < len(b.values) && err == nil; column++ {
		err = search(column, 0, len(b.values[column]))
	}
	return err
}

// array returns values of a feed as the text of an array.
func array(values []any) string {
	text := []byte{'{'}
	for i, value := range values {
		if i > 0 {
			text = append(text, ',')
		}
		switch v := value.(type) {
		case nil:
			text = append(text, "NULL"...)
		case int64:
			text = strconv.AppendInt(text, v, 10)
		case bool:
			text = strconv.AppendBool(text, v)
		case time.Time:
			text = appendTime(text, v.UTC())
		case string:
			text = appendElement(text, v)
		case json.RawMessage:
			text = appendElement(text, string(v))
		default: // a real or a decimal
			text = appendElement(text, fmt.Sprint(v))
		}
	}
	return string(append(text, '}'))
}

func appendTime(text []byte, t time.Time) []byte {
	if t.Year() == 0 { // PostgreSQL counts without a year 0
		return t.AppendFormat(append(text, `"0001`...), `-01-02T15:04:05.999999Z BC"`)
	}
	return t.AppendFormat(text, time.RFC3339Nano)
}

func appendElement(text []byte, element string) []byte {
	text = append(text, '"')
	for i := range len(element) {
		if c := element[i]; c == '"' || c == '\\' {
			text = append(text, '\\')
		}
		text = append(text, element[i])
	}
	return append(text, '"')
}
