package output

import (
	"slices"
	"strings"
)

const (
	gap        = 2  // between columns
	textMin    = 24 // with less room, free text gets a line of its own
	textWanted = 32 // optional columns leave free text this much, or two fifths of the terminal
)

// column is what is known about a column from the rows so far.
type column struct {
	name    string
	width   int
	filled  bool // some row has a value
	notable bool // some row has a value other than 0 or false
}

// shape is how the rows of a list are arranged.
type shape int

const (
	oneLine   shape = iota
	textBelow       // the free text is under its row
	records         // each field has a line, because not even the kept columns fit
)

// plan is a layout, applied to some rows and a terminal.
type plan struct {
	shape  shape
	names  []string // without the free text
	widths []int
	text   string // the column of free text, or ""
}

func (p *plan) equal(other *plan) bool {
	return p.shape == other.shape && p.text == other.text && slices.Equal(p.names, other.names) && slices.Equal(p.widths, other.widths)
}

func (l *Layout) requires(c column) bool {
	in := func(names string) bool { return slices.Contains(strings.Fields(names), c.name) }
	if l.keep == "" || in(l.keep) {
		return true
	}
	return c.notable && in(l.notable)
}

// plan chooses the columns for a terminal. They keep their order, except for the free text.
func (l *Layout) plan(columns []column, width int) *plan {
	p, shown := new(plan), map[string]bool{}
	room, textWidth := width+gap, 0 // the last column needs no gap
	for _, c := range columns {
		if l.requires(c) {
			shown[c.name] = true
			room -= c.width + gap
		} else if c.name == l.last && c.filled {
			p.text, textWidth = c.name, c.width
		}
	}
	switch {
	case room < 0 && len(columns) > 1:
		p.shape = records
	case p.text == "":
	case room < min(textWidth, textMin)+gap:
		p.shape = textBelow
	default:
		room -= min(textWidth, max(textWanted, width*2/5)) + gap
	}
	for name := range strings.FieldsSeq(l.optional) {
		i := slices.IndexFunc(columns, func(c column) bool { return c.name == name && c.filled })
		if i >= 0 && !shown[name] && columns[i].width+gap <= room {
			shown[name] = true
			room -= columns[i].width + gap
		}
	}
	for _, c := range columns {
		if shown[c.name] {
			p.names, p.widths = append(p.names, c.name), append(p.widths, c.width)
		}
	}
	return p
}
