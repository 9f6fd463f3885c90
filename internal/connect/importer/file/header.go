package file

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"regexp"
	"strings"

	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// titleLinesMax is how many lines may be above a table's header.
const titleLinesMax = 10

var jsonStart = regexp.MustCompile(`^(\[?\s*\{\s*"|[{[]\s*$)`)

// recogniseTable finds the separator, the header and the dialect of a table.
func (f *File) recogniseTable(head string) (format, error) {
	t, err := f.findHeader(head)
	if err == nil {
		f.table, err = t, f.input.readText(t.findDialect)
		return format{t.name(), t.split}, err
	}
	return f.format, err
}

func (f *File) findHeader(head string) (*table, error) {
	var why error // the widest line is not the header
	widest, number, titleLines := 1, 0, -1
	for line := range strings.Lines(head) {
		if number++; number > titleLinesMax+1 {
			break
		}
		if number > 1 && why == nil && jsonStart.MatchString(line) {
			return nil, faultAt(1, 0, "this is JSON with other text above it; try: tail -n +%d FILE | firn import -", number)
		}
		if strings.Trim(line, " \t\r\n,;|\"") != "" {
			titleLines++ // all but the last are titles
		}
		t := &table{separator: separatorOf(line), headerLine: number}
		if t.columns = cellsOf(line, t.separator); len(t.columns) < 2 && f.options.Mapping.Data == "" || strings.Join(t.columns, "") == "" {
			continue
		}
		if given := f.options.Mapping.Columns; given != "" {
			return t, f.nameColumns(t, cellsOf(given, ','))
		}
		err := f.mapper.CheckHeader(t.columns)
		if err == nil {
			t.titleLines = titleLines
			return t, nil
		}
		guess := mapping.GuessColumns(t.columns[:min(len(t.columns), mapping.ColumnsMax)])
		if guess != "" && strings.Contains(guess, "type") { // a row: no header may be sought below it
			if strings.Contains(line, "\t\\N") {
				t.dialect = copyText
			}
			problem := fmt.Sprintf("this is %s without a header, so its %d columns need names", t.name(), len(t.columns))
			return nil, cmp.Or[error](why, &fault{number, 0, &mapping.SetupError{Problem: problem, Flags: "--columns " + guess}})
		}
		if len(t.columns) > widest && !strings.Contains(line, "{") {
			widest, why = len(t.columns), faultAt(number, 0, "this is %s, but %w", t.name(), err)
		}
	}
	first, _, _ := strings.Cut(strings.TrimSpace(head), "\n")
	return nil, cmp.Or(why, faultAt(0, 0, "this text (%.40q) is neither JSON objects, nor a table, nor Kafka's output; %s", first, exportAdvice))
}

// nameColumns gives names to the columns of a table whose first line is a row.
func (f *File) nameColumns(t *table, names []string) error {
	line := t.headerLine
	if len(names) != len(t.columns) {
		return faultAt(line, 0, "--columns has %d names, but this row has %d columns", len(names), len(t.columns))
	}
	t.columns, t.headerLine = names, 0
	if err := f.mapper.CheckHeader(names); err != nil {
		return &fault{line, 0, err}
	}
	return nil
}

// separatorOf returns a tab if the line has one, and else the separator that is most frequent
// before any JSON.
func separatorOf(line string) byte {
	if strings.Contains(strings.TrimSpace(line), "\t") {
		return '\t'
	}
	line, _, _ = strings.Cut(line, "{")
	best := ","
	for _, s := range []string{";", "|"} {
		if strings.Count(line, s) > strings.Count(line, best) {
			best = s
		}
	}
	return best[0]
}

// cellsOf splits one line in any dialect.
func cellsOf(line string, separator byte) []string {
	r := csv.NewReader(strings.NewReader(line))
	r.Comma, r.LazyQuotes, r.TrimLeadingSpace = rune(separator), true, separator != '\t'
	cells, _ := r.Read() // with lazy quotes only an empty line fails
	for i := range cells {
		cells[i] = trimCell(cells[i])
	}
	return cells
}
