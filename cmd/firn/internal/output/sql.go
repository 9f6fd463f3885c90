package output

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tabular"
)

// Answer prints the rows of the answer to a query.
func (p *Printer) Answer(r *firn.SQLResult) error {
	names := tabular.DistinctNames(r.Columns)
	if p.Format == "json" {
		return p.answerObjects(names, r.Rows)
	}
	for i := range names {
		names[i] = escape.Line(names[i])
	}
	if p.Format == "text" { // for programs, so every column is content; see [Printer.Shown]
		names = slices.Repeat([]string{"value"}, len(names))
	}
	if p.Fits() {
		return p.fitAnswer(names, r.Rows)
	}
	p.widths, p.MinWidths = nil, map[string]int{} // each answer is a table of its own
	table := make([][]string, len(r.Rows))
	for n, row := range r.Rows {
		table[n] = make([]string, len(row))
		for i, value := range row {
			table[n][i] = tabular.Text(value)
			p.MinWidths[names[i]] = max(p.MinWidths[names[i]], min(p.measure(table[n][i]), alignedMax))
		}
	}
	for _, cells := range table {
		if err := p.cells(names, cells); err != nil {
			return err
		}
	}
	return p.Flush()
}

// fitAnswer prints every value as it is: a column's name says nothing about its unit or importance.
func (p *Printer) fitAnswer(names []string, rows [][]any) error {
	p.layout, p.list = Layout{}, fitted{}
	for i := range names {
		for slices.Contains(names[:i], names[i]) { // escaping can make two names equal
			names[i] += " "
		}
	}
	fields := make([]Field, len(names))
	for _, row := range rows {
		for i, value := range row {
			fields[i] = Value(names[i], tabular.Text(value), nil)
		}
		p.hold(fields, true)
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
