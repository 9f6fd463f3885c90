package file

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// tableFooter matches the last line of COPY's input, and of what psql prints.
var tableFooter = regexp.MustCompile(`^(\\\.|\(\d+ rows?\)|COPY \d+)$`)

// table is a text with a row in each line.
type table struct {
	separator     byte
	dialect       dialect
	isCertain     bool // a cell has shown the dialect
	bareQuoteLine int  // the first with a quote within a cell that is not quoted; 0: none
	columns       []string
	headerLine    int // 0: the columns were given by a flag
	titleLines    int // above the header, and not blank

	types     []mapping.ColumnType // see findTypes
	quotesAll bool                 // so quotes do not tell texts from numbers, nor "" from null
}

func (t *table) name() string {
	switch {
	case t.dialect == copyText:
		return "PostgreSQL's COPY text"
	case t.separator == '\t':
		return "TSV"
	}
	return "CSV"
}

func (c cell) isNull() bool {
	text := trimCell(c.text)
	return text == "" || text == `\N` || text == "NULL"
}

// isHeaderOrFooter reports whether cells are no row. Files that were joined have their header
// several times.
func (t *table) isHeaderOrFooter(cells []cell) bool {
	isHeader := slices.EqualFunc(cells, t.columns, func(c cell, name string) bool { return trimCell(c.text) == name })
	return isHeader || len(cells) == 1 && tableFooter.MatchString(trimCell(cells[0].text))
}

// width returns the number of cells without the empty ones after the last column; 0: all are empty.
func (t *table) width(cells []cell) int {
	for i, c := range slices.Backward(cells) {
		if !c.isNull() {
			return min(len(cells), max(len(t.columns), i+1))
		}
	}
	return 0
}

// findTypes reads the whole table to give each column one type. It also counts the headers and
// footers among the rows.
func (t *table) findTypes(text io.Reader) (skipped, firstSkipped int, err error) {
	t.types, t.quotesAll = make([]mapping.ColumnType, len(t.columns)), true
	hasQuoted := make([]bool, len(t.columns))
	err = t.rows(text, func(line int, cells []cell) error {
		width := t.width(cells)
		if width > 0 && t.isHeaderOrFooter(cells) {
			if skipped++; skipped == 1 {
				firstSkipped = line
			}
			return nil
		}
		if width != len(t.columns) { // it is empty, or will be refused
			return nil
		}
		for i, c := range cells[:width] {
			switch {
			case !c.isNull():
				t.types[i] |= mapping.TypeOf(c.text)
				t.quotesAll = t.quotesAll && c.quoted
			case c.quoted && c.text != "":
				t.types[i] |= mapping.Texts
			}
			hasQuoted[i] = hasQuoted[i] || c.quoted && c.text != ""
		}
		return nil
	})
	for i := range t.types {
		if hasQuoted[i] && !t.quotesAll && t.types[i] == mapping.Integers {
			t.types[i] = mapping.Texts
		}
	}
	return skipped, firstSkipped, err
}

func (t *table) split(text io.Reader, do func(*record) error) error {
	var joined []byte
	return t.rows(text, func(line int, cells []cell) error {
		width := t.width(cells)
		if width == 0 || t.isHeaderOrFooter(cells) {
			return nil
		}
		joined = joined[:0]
		r := record{number: line, line: line, note: t.note()}
		r.row = mapping.Row{Columns: t.columns, Types: t.types, Values: make([]mapping.Value, width), Delimited: true}
		for i, c := range cells {
			plain := c.text
			if c.quoted {
				plain = strings.ReplaceAll(plain, "\r\n", "\n") // a file is the same with other line ends
			}
			joined = append(append(joined, plain...), 0)
			if i < width {
				r.row.Values[i] = t.value(c)
			}
			if t.bareQuoteLine > 0 && t.dialect == verbatim && strings.HasPrefix(c.text, `"`) {
				r.caution = fmt.Sprintf("quotes are read as text here, because line %d has a quote in a cell that is not quoted", t.bareQuoteLine)
			}
		}
		r.text = joined
		return do(&r)
	})
}

func (t *table) value(c cell) mapping.Value {
	switch {
	case !c.isNull():
		return mapping.Value{Text: c.text, Kind: mapping.Cell}
	case c.quoted && (c.text != "" || !t.quotesAll):
		return mapping.Value{Text: c.text, Kind: mapping.Quoted}
	}
	return mapping.Value{}
}

// tooManyColumns returns the fault for a line, which is counted from the one after the header.
func (t *table) tooManyColumns(line int) error {
	return faultAt(t.headerLine+line, 0, "this is %s, but this row has more than %d columns", t.name(), mapping.ColumnsMax)
}

func trimCell(cell string) string { return strings.TrimSpace(strings.TrimPrefix(cell, "\uFEFF")) }
