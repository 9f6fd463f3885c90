package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// Table prints results as soon as they are there: as aligned rows, or each as a line of JSON.
type Table struct {
	W    io.Writer // is flushed after each result, if it can be
	JSON bool

	headings string // the last ones that were printed
}

// Row is a line of a table, with the headings of its cells.
type Row struct{ headings, text string }

// Add returns the row with another cell. A negative width aligns it to the left.
func (r Row) Add(heading string, width int, text string) Row {
	return Row{r.headings + fmt.Sprintf("%*s ", width, heading), r.text + fmt.Sprintf("%*s ", width, text)}
}

// Note returns a row that is only a remark.
func Note(format string, args ...any) Row { return Row{text: fmt.Sprintf(format, args...)} }

// Record is a result that has a JSON form, and rows.
type Record interface{ Rows() []Row }

// Add prints a result.
func (t *Table) Add(r Record) error { return Print(t, r.Rows(), r) }

// Print prints either the rows or the results that they show. Headings are printed when they change.
func Print[R any](t *Table, rows []Row, results ...R) error {
	var b bytes.Buffer
	if t.JSON {
		rows = nil
		for _, r := range results {
			if err := json.NewEncoder(&b).Encode(r); err != nil {
				return err
			}
		}
	}
	for _, row := range rows {
		if row.headings != "" && row.headings != t.headings {
			if t.headings != "" {
				b.WriteByte('\n')
			}
			t.headings = row.headings
			fmt.Fprintln(&b, strings.TrimRight(row.headings, " "))
		}
		fmt.Fprintln(&b, strings.TrimRight(row.text, " "))
	}
	_, err := b.WriteTo(t.W)
	if buffered, ok := t.W.(interface{ Flush() error }); ok && err == nil {
		return buffered.Flush()
	}
	return err
}

// floor prints what a figure is held against, with its unit.
func floor(r Result) string {
	switch {
	case r.FloorUs > 0:
		return micros(r.FloorUs)
	case r.FloorPerS == 0:
		return "none"
	}
	return Grouped(r.FloorPerS) + "/s"
}

// known prints a value that is not 0.
func known(v float64, format string) string {
	return ifKnown(v, func(v float64) string { return fmt.Sprintf(format, v) })
}

func ifKnown(v float64, format func(float64) string) string {
	if v == 0 {
		return ""
	}
	return format(v)
}

func megabytes(bytes uint64) string { return known(float64(bytes)/1e6, "%.0f MB") }

// micros prints a time that is given in µs, with three digits.
func micros(us float64) string {
	switch {
	case us < 1e3:
		return digits3(us) + " µs"
	case us < 1e6:
		return digits3(us/1e3) + " ms"
	}
	return digits3(us/1e6) + " s"
}

func digits3(v float64) string {
	switch {
	case v < 10:
		return fmt.Sprintf("%.2f", v)
	case v < 100:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.0f", v)
}

// Grouped prints a whole number with its digits in groups of three.
func Grouped(v float64) string {
	digits := fmt.Sprintf("%.0f", v)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + "," + digits[at:]
	}
	return digits
}

// Number prints a number with one decimal if it is below a limit, and otherwise as a whole one.
func Number(v, limit float64) string {
	if v < limit {
		return fmt.Sprintf("%.1f", v)
	}
	return Grouped(v)
}
