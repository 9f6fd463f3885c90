// Package output prints what commands answer: as a table, as JSON, or as text.
package output

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

// Printer prints what a command answers, in one of three formats. Lists go row
// by row, so that memory does not grow with them.
type Printer struct {
	W      *bufio.Writer
	raw    io.Writer // under W, which may escape control characters
	Format string    // table, json, text
	Width  int       // of the terminal that tables are fitted to; 0: they are not
	Wide   bool      // -o wide: a table with every column, exact and uncut
	Colour bool      // on a terminal, unless NO_COLOR is set

	Follows    bool                 // rows keep coming until the user stops the command
	Now        func() time.Time     // for ages
	StoreAhead func() time.Duration // how far the store's clock is ahead of Now; may be nil

	// A table that is fitted to a terminal.
	layout Layout
	list   fitted
	hidden []string // what only -o wide would have shown

	// Any other table.
	columns   []string
	MinWidths map[string]int // widths that columns have at least, for what may come after the rows held
	pending   [][]string     // the first rows of a table, kept to learn how wide its columns are
	widths    []int
}

// rowsHeld is how many rows a table looks at before it settles its columns.
const rowsHeld = 200

// New returns a printer for one of the formats.
func New(out io.Writer, format string, terminal bool) *Printer {
	w := out
	if format != "json" || terminal { // JSON in a file or a pipe keeps its bytes
		w = escape.Controls(out)
	}
	return &Printer{W: bufio.NewWriterSize(w, 64<<10), raw: out, Format: format, Now: time.Now}
}

// Object prints an answer that is one thing.
func (p *Printer) Object(fields ...Field) error {
	if p.Format == "json" {
		return p.Line(ObjectLine(fields))
	}
	width := 15
	for _, f := range fields {
		width = max(width, len(f.name))
	}
	for _, f := range fields {
		switch {
		case p.Fits():
			_, _ = fmt.Fprintln(p.W, p.fitField(f, width))
		case p.Format == "text":
			fmt.Fprintf(p.W, "%s\t%s\n", f.name, p.Shown(f.name, f.Text))
		case f.separator != "":
			_, _ = fmt.Fprintf(p.W, "%-*s %s\n", width, f.name, WrapList(p.Shown(f.name, f.Text), f.separator, width+1))
		default:
			fmt.Fprintf(p.W, "%-*s %s\n", width, f.name, p.Shown(f.name, f.Text))
		}
	}
	return p.W.Flush()
}

// Shown returns a value as a table or text shows it. Content keeps its invisible
// characters, which emoji and many scripts need; names and messages do not.
func (p *Printer) Shown(name, text string) string {
	if !slices.Contains([]string{"data", "value", "state", "had", "metadata"}, name) {
		return escape.Invisible(text)
	}
	return text
}

// Coloured prints the rest of a line in a colour.
func (p *Printer) Coloured(colour, text string) {
	p.W.Flush()
	fmt.Fprint(p.raw, colour, escape.Cell(text), "\x1b[0m")
	p.W.WriteByte('\n')
}

// Row prints one thing of a list.
func (p *Printer) Row(fields ...Field) error {
	if p.Format == "json" {
		return p.Line(ObjectLine(fields))
	}
	if p.Fits() {
		return p.fitRow(fields, false)
	}
	names, cells := make([]string, len(fields)), make([]string, len(fields))
	for i, f := range fields {
		names[i], cells[i] = f.name, f.Text
		if p.Wide {
			names[i] = f.label()
		}
	}
	return p.cells(names, cells)
}

// Rows prints a whole list. Unlike with Row, some rows may have fields that others lack.
func (p *Printer) Rows(rows [][]Field) error {
	var blank []Field
	columnOf := map[string]int{}
	for _, f := range slices.Concat(rows...) {
		if _, known := columnOf[f.name]; !known {
			columnOf[f.name] = len(blank)
			blank = append(blank, Field{name: f.name})
		}
	}
	for _, fields := range rows {
		row := fields
		if p.Format == "table" {
			row = slices.Clone(blank)
			for _, f := range fields {
				row[columnOf[f.name]] = f
			}
		}
		if err := p.Row(row...); err != nil {
			return err
		}
	}
	return p.Settle()
}

// Line prints a line of JSON.
func (p *Printer) Line(json []byte) error {
	p.W.Write(json)
	return p.W.WriteByte('\n') // a bufio.Writer keeps its first error
}

// cells prints a row as text, or as a table that is not fitted.
func (p *Printer) cells(columns, cells []string) error {
	for i := range cells {
		cells[i] = p.Shown(columns[i], escape.Cell(cells[i]))
	}
	if p.Format == "text" {
		_, err := fmt.Fprintln(p.W, strings.Join(cells, "\t"))
		return err
	}
	p.columns = columns
	if p.widths == nil {
		if p.pending = append(p.pending, cells); len(p.pending) < rowsHeld {
			return nil
		}
		return p.Settle()
	}
	return p.tableRow(cells)
}

// Settle prints the head of a table and the rows held so far.
func (p *Printer) Settle() error {
	if p.Fits() {
		return p.settleFitted()
	}
	if p.widths != nil || len(p.pending) == 0 {
		return nil
	}
	head := make([]string, len(p.columns))
	for i, name := range p.columns {
		head[i] = strings.ToUpper(name)
	}
	p.widths = make([]int, len(head))
	for _, row := range append([][]string{head}, p.pending...) {
		for i, cell := range row {
			p.widths[i] = max(p.widths[i], p.measure(cell), p.MinWidths[p.columns[i]])
		}
	}
	p.tableRow(head)
	for _, row := range p.pending {
		p.tableRow(row)
	}
	p.pending = nil
	return nil
}

// measure returns the width of a cell. Scripts rely on -o table counting characters.
func (p *Printer) measure(cell string) int {
	if p.Extended() {
		return textwidth.Of(cell)
	}
	return utf8.RuneCountInString(cell)
}

func (p *Printer) tableRow(cells []string) error {
	var b strings.Builder
	for i, cell := range cells {
		b.WriteString(cell)
		if i < len(cells)-1 {
			b.WriteString(strings.Repeat(" ", max(0, p.widths[i]-p.measure(cell))+2))
		}
	}
	_, err := fmt.Fprintln(p.W, b.String())
	return err
}

func (p *Printer) Flush() error {
	p.Settle()
	return p.W.Flush()
}
