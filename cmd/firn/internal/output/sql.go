package output

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/jsonapi"
	"github.com/firndb/firn/internal/jsonline"
)

// Answer prints the rows of the answer to a query.
func (p *Printer) Answer(r *firn.SQLResult) error {
	names := DistinctNames(r.Columns)
	if p.Format == "json" {
		return p.answerObjects(names, r.Rows)
	}
	for i := range names {
		names[i] = escape.Line(names[i])
	}
	p.widths, p.MinWidths = nil, map[string]int{} // each answer is a table of its own
	table := make([][]string, len(r.Rows))
	for n, row := range r.Rows {
		table[n] = make([]string, len(row))
		for i, value := range row {
			table[n][i] = sqlText(value)
			p.MinWidths[names[i]] = max(p.MinWidths[names[i]], min(utf8.RuneCountInString(table[n][i]), alignedMax))
		}
	}
	for _, cells := range table {
		if err := p.Cells(names, cells); err != nil {
			return err
		}
	}
	return p.Flush()
}

// alignedMax is how wide a cell far down in a table may make its column.
const alignedMax = 40

func (p *Printer) answerObjects(names []string, rows [][]any) error {
	var line, value []byte
	for _, row := range rows {
		o := jsonline.In(line)
		for i := range row {
			value = jsonapi.AppendSQLValue(value[:0], row[i])
			o.JSON(names[i], value)
		}
		line = o.Bytes()
		if err := p.Line(line); err != nil {
			return err
		}
	}
	return p.Flush()
}

// DistinctNames returns the names of the columns. A repeated one gets a number, as in n and n_2,
// because readers of JSON keep only one of two equal names.
func DistinctNames(columns []firn.Column) []string {
	first := map[string]int{} // by name, the column that keeps it
	for i, c := range columns {
		if _, taken := first[c.Name]; !taken {
			first[c.Name] = i
		}
	}
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
		for n := 2; first[names[i]] != i; n++ {
			names[i] = fmt.Sprintf("%s_%d", c.Name, n)
			if _, taken := first[names[i]]; !taken {
				first[names[i]] = i
			}
		}
	}
	return names
}

// sqlText returns a value as people see it.
func sqlText(value any) string {
	switch v := value.(type) {
	case nil:
		return "NULL"
	case string:
		return v
	case json.Number:
		return string(v)
	case time.Time:
		return jsonline.FormatTime(v)
	case []byte:
		return fmt.Sprintf("x'%x'", v)
	case float64:
		return strings.Trim(string(jsonapi.AppendSQLValue(nil, v)), `"`) // JSON has Infinity as a string
	}
	return string(jsonapi.AppendSQLValue(nil, value))
}

// CSV writes the answer to a query with a header, as in RFC 4180 but with plain line feeds. NULL
// is an empty field and empty text is "", a difference that encoding/csv cannot write.
// Text that a spreadsheet would run as a formula gets ' in front.
func CSV(w io.Writer, r *firn.SQLResult) error { return writeCSV(w, r, spreadsheetText) }

// RawCSV is like [CSV], but changes no value.
func RawCSV(w io.Writer, r *firn.SQLResult) error { return writeCSV(w, r, sqlText) }

func writeCSV(w io.Writer, r *firn.SQLResult, text func(any) string) error {
	header := make([]any, len(r.Columns))
	for i, name := range DistinctNames(r.Columns) {
		header[i] = name
	}
	for _, row := range append([][]any{header}, r.Rows...) {
		fields := make([]string, len(row))
		for i, value := range row {
			if value != nil {
				fields[i] = csvField(text(value))
			}
		}
		line := strings.Join(fields, ",")
		if line == "" {
			line = `""` // readers skip an empty line
		}
		if _, err := io.WriteString(w, line+"\n"); err != nil {
			return err
		}
	}
	return nil
}

func spreadsheetText(value any) string {
	text := sqlText(value)
	if bare := strings.TrimLeftFunc(text, unicode.IsSpace); escape.Formula(bare) != bare {
		return "'" + text
	}
	return text
}

func csvField(text string) string {
	// Spreadsheets may also split at semicolons and tabs.
	if text == "" || strings.ContainsAny(text, "\",;\t\r\n") || text != strings.TrimSpace(text) {
		return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text
}
