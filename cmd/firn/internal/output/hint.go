package output

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

// Cut shortens a line to the terminal, if tables are fitted to one.
func (p *Printer) Cut(line string) string {
	if !p.Fits() {
		return line
	}
	return p.cut(line, p.Width)
}

func (p *Printer) cut(text string, width int) string {
	const name = "the full text"
	short := textwidth.Cut(text, width)
	if short != text && !slices.Contains(p.hidden, name) {
		p.hidden = slices.Insert(p.hidden, 0, name)
	}
	return short
}

// Hide records that a column was left out.
func (p *Printer) Hide(name string) {
	if !slices.Contains(p.hidden, name) {
		p.hidden = append(p.hidden, name)
	}
}

// Hint returns a line that says what was left out, or "" if nothing was.
func (p *Printer) Hint() (line string) {
	for n := len(p.hidden); n > 0; n-- {
		names := strings.Join(p.hidden[:n], ", ")
		if more := len(p.hidden) - n; more > 0 {
			names += fmt.Sprintf(" and %d more", more)
		}
		if line = "(-o wide adds " + names + ")"; len(line) <= p.Width {
			break
		}
	}
	return line
}
