package file

import (
	"bufio"
	"io"
	"regexp"
	"strings"
	"unicode"

	"github.com/firndb/firn/internal/connect/importer/mapping"
)

var jsonCell = regexp.MustCompile(`^[{[][{[\s]*\\?"`)

// cell is a cell of a table, without its quotes and escapes.
type cell struct {
	text   string
	quoted bool
}

// csvReader reads RFC 4180. Unlike encoding/csv it tells which cells were quoted, keeps CRLF
// within them, and stops at the limit of columns.
type csvReader struct {
	table *table
	in    *bufio.Reader
	cells []cell

	line  int    // counted from the one after the header
	whole string // that line, with its end
	rest  string // of it, which is not read yet
}

func (r *csvReader) nextLine() (err error) {
	whole, err := r.in.ReadString('\n')
	if err != nil && (err != io.EOF || whole == "") {
		return err
	}
	r.line, r.whole, r.rest = r.line+1, whole, whole
	return nil
}

// row is a rowReader.
func (r *csvReader) row() (line int, cells []cell, err error) {
	if err := r.nextLine(); err != nil {
		return 0, nil, err
	}
	line, r.cells = r.line, r.cells[:0]
	separator := string(r.table.separator)
	for more := true; more; {
		if len(r.cells) == mapping.ColumnsMax {
			return 0, nil, r.table.tooManyColumns(line)
		}
		if separator != "\t" {
			r.rest = strings.TrimLeftFunc(r.rest, unicode.IsSpace)
		}
		var c cell
		if r.rest, c.quoted = strings.CutPrefix(r.rest, `"`); c.quoted {
			if c.text, err = r.quotedText(line); err != nil {
				return 0, nil, err
			}
			if r.rest, more = strings.CutPrefix(r.rest, separator); !more && withoutLineEnd(r.rest) != "" {
				return 0, nil, r.strayQuote(line, 0)
			}
		} else {
			text, rest, found := strings.Cut(r.rest, separator)
			// A quote within a cell is text, as in 27" monitor. But JSON has lost the quotes around it.
			if i := strings.IndexByte(text, '"'); i >= 0 && jsonCell.MatchString(text) {
				return 0, nil, r.strayQuote(line, i+1)
			}
			if c.text, r.rest, more = text, rest, found; !more {
				c.text = withoutLineEnd(text)
			}
		}
		r.cells = append(r.cells, c)
	}
	return line, r.cells, nil
}

// quotedText reads up to the quote that closes a cell, and passes it.
func (r *csvReader) quotedText(rowLine int) (string, error) {
	var text strings.Builder
	for {
		part, rest, found := strings.Cut(r.rest, `"`)
		text.WriteString(part)
		r.rest = rest
		if !found {
			if err := r.nextLine(); err == io.EOF {
				return "", r.strayQuote(rowLine, 1)
			} else if err != nil {
				return "", err
			}
			continue
		}
		if r.rest, found = strings.CutPrefix(rest, `"`); !found {
			return text.String(), nil
		}
		text.WriteByte('"')
	}
}

// strayQuote returns the fault for a quote that is so many bytes after those that were read.
func (r *csvReader) strayQuote(rowLine, ahead int) error {
	if _, err := r.in.Peek(1); err != nil && err != io.EOF {
		return err // the row is incomplete because of that
	}
	t := r.table
	return faultAt(t.headerLine+r.line, len(r.whole)-len(r.rest)+ahead,
		`this is %s, but column %d of the row from line %d has unbalanced quotes; write a cell with quotes like "{""a"":1}"`,
		t.name(), len(r.cells)+1, t.headerLine+rowLine)
}

func withoutLineEnd(text string) string {
	return strings.TrimSuffix(strings.TrimSuffix(text, "\n"), "\r")
}
