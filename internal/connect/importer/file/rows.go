package file

import (
	"bufio"
	"errors"
	"io"
	"strings"

	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// rows calls do with the cells of each row after the header, and the line where it begins.
func (t *table) rows(text io.Reader, do func(line int, cells []cell) error) error {
	limited := &rowLimiter{r: text}
	in := bufio.NewReaderSize(limited, bufferBytes)
	for range t.headerLine {
		if _, err := in.ReadString('\n'); err != nil && err != io.EOF {
			return err
		}
	}
	next := t.lineRows(in)
	if t.dialect == quoted {
		next = (&csvReader{table: t, in: in}).row
	}
	for last := t.headerLine; ; limited.read = 0 {
		line, cells, err := next()
		switch {
		case err == io.EOF:
			return nil
		case errors.Is(err, errTooLong):
			return &fault{last + 1, 0, errTooLong}
		case err != nil:
			return err
		}
		last = t.headerLine + line
		if err := do(last, cells); err != nil {
			return err
		}
	}
}

// rowReader returns the next row. Lines count from the one after the header.
type rowReader func() (line int, cells []cell, err error)

func (t *table) lineRows(in *bufio.Reader) rowReader {
	line := 0
	return func() (int, []cell, error) {
		text, err := in.ReadString('\n')
		if err != nil && (err != io.EOF || text == "") {
			return 0, nil, err
		}
		line++
		if strings.Count(text, string(t.separator)) >= mapping.ColumnsMax {
			return 0, nil, t.tooManyColumns(line)
		}
		var cells []cell
		for part := range strings.SplitSeq(strings.TrimRight(text, "\r\n"), string(t.separator)) {
			if t.dialect == copyText && strings.Contains(part, `\`) {
				part = unescapeCopy(part)
			}
			cells = append(cells, cell{text: part})
		}
		return line, cells, nil
	}
}

// rowLimiter keeps a quote that is never closed from reading the whole file into memory.
type rowLimiter struct {
	r    io.Reader
	read int // bytes since the last row ended
}

func (l *rowLimiter) Read(b []byte) (int, error) {
	if l.read > recordBytesMax {
		return 0, errTooLong
	}
	n, err := l.r.Read(b)
	l.read += n
	return n, err
}
