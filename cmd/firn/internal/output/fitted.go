package output

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

// fitted is a list on a terminal. If a later row needs other columns, it gets a new header:
// that keeps a subscription aligned without cutting a name or a number.
type fitted struct {
	columns []column
	pending []fittedRow
	plan    *plan // nil until the first rows are printed
	started bool  // a row was printed
}

type fittedRow struct {
	cells map[string]string
	whole bool // do not cut the free text
}

// followedWidths leave room for the events to come, so that a new header is rare.
var followedWidths = map[string]int{"stream": 12, "type": 18, "time": len("2006-01-02")}

// Fits reports whether tables are fitted to a terminal.
func (p *Printer) Fits() bool { return p.Format == "table" && p.Width > 0 }

// Extended reports whether a table may have columns that it does not have for scripts.
func (p *Printer) Extended() bool { return p.Fits() || p.Wide }

func (p *Printer) fitRow(fields []Field, whole bool) error {
	p.hold(fields, whole)
	if p.list.plan == nil && len(p.list.pending) < rowsHeld {
		return nil
	}
	return p.settleFitted()
}

// hold measures a row, and keeps it for settleFitted.
func (p *Printer) hold(fields []Field, whole bool) {
	list, row := &p.list, fittedRow{make(map[string]string, len(fields)), whole}
	for _, f := range fields {
		name, cell := f.label(), p.Shown(f.name, escape.Cell(p.inList(f)))
		row.cells[name] = cell
		i := slices.IndexFunc(list.columns, func(c column) bool { return c.name == name })
		if i < 0 {
			i, list.columns = len(list.columns), append(list.columns, p.newColumn(name))
		}
		c := &list.columns[i]
		c.width = max(c.width, textwidth.Of(cell))
		if !isBlank(cell) {
			c.filled = true
			c.notable = c.notable || !slices.Contains([]string{"0", "false"}, string(f.json))
		}
	}
	list.pending = append(list.pending, row)
}

func (p *Printer) newColumn(name string) column {
	c := column{name: name, width: max(textwidth.Of(strings.ToUpper(name)), p.MinWidths[name])}
	if p.Follows && name == p.layout.last {
		c.width, c.filled = p.Width, true
	} else if p.Follows && p.Width >= 80 {
		c.width = max(c.width, followedWidths[name])
	}
	return c
}

func isBlank(cell string) bool { return cell == "" || cell == "-" }

func (p *Printer) settleFitted() error {
	list := &p.list
	if len(list.pending) == 0 {
		return nil
	}
	var lines []string
	next := p.layout.plan(list.columns, p.Width)
	if changed := list.plan == nil || !next.equal(list.plan); changed && next.shape != records {
		head := fittedRow{cells: map[string]string{}, whole: true}
		for _, c := range list.columns {
			head.cells[c.name] = strings.ToUpper(c.name)
		}
		if list.started {
			lines = append(lines, "")
		}
		lines = append(lines, p.rowLines(next, head)...)
	}
	for _, row := range list.pending {
		if next.shape == records && list.started {
			lines = append(lines, "")
		}
		lines, list.started = append(lines, p.rowLines(next, row)...), true
	}
	for _, c := range list.columns {
		if c.filled && c.name != next.text && !slices.Contains(next.names, c.name) {
			p.Hide(c.name)
		}
	}
	list.plan, list.pending = next, nil
	_, err := fmt.Fprintln(p.W, strings.Join(lines, "\n"))
	return err
}

func (p *Printer) rowLines(plan *plan, row fittedRow) []string {
	if plan.shape == records {
		return p.recordLines(plan, row)
	}
	var b strings.Builder
	for i, name := range plan.names {
		b.WriteString(textwidth.Pad(row.cells[name], plan.widths[i]+gap))
	}
	line, text := strings.TrimRight(b.String(), " "), row.cells[plan.text]
	switch {
	case plan.text == "" || text == "":
		return []string{line}
	case plan.shape == oneLine:
		return []string{p.freeText(b.String(), text, row.whole)}
	case isBlank(text):
		return []string{line}
	}
	return []string{line, p.freeText("  ", text, row.whole)}
}

func (p *Printer) recordLines(plan *plan, row fittedRow) (lines []string) {
	width := textwidth.Of(plan.text)
	for _, name := range plan.names {
		width = max(width, textwidth.Of(name))
	}
	for _, name := range plan.names {
		lines = append(lines, textwidth.Pad(name, width+gap)+row.cells[name])
	}
	if plan.text != "" {
		lines = append(lines, p.freeText(textwidth.Pad(plan.text, width+gap), row.cells[plan.text], row.whole))
	}
	return lines
}

func (p *Printer) freeText(prefix, text string, whole bool) string {
	if whole || !p.layout.cutLast {
		return textwidth.Hang(prefix, text, p.Width)
	}
	return prefix + p.cut(text, max(1, p.Width-textwidth.Of(prefix)))
}
