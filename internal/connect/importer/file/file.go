// Package file reads the events of a file. It recognises compression, encoding and format by the
// content, and finds what is wrong with the file as a whole before the first event is imported.
package file

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// recordBytesMax limits a record as it is written. Escapes can make it several times larger
// than its event.
const recordBytesMax = 32 << 20

var errTooLong = fmt.Errorf("the line exceeds %d MiB; the limit for an event is %d MiB", recordBytesMax>>20, firn.EventBytesMax>>20)

// Options say which file to read, and how.
type Options struct {
	Path    string // "-": Stdin
	Stdin   io.Reader
	Named   bool // the import has a name, so the file's SHA-256 is not needed
	Mapping mapping.Options
	Command string // the user's command, which advice adds flags to

	Reverse  bool // the file has its newest event first
	AnyOrder bool // the file's order is right, even if its times fall throughout
}

// File is an open file whose format is known.
type File struct {
	importer.File
	options Options
	input   *input
	format  format
	mapper  *mapping.Mapper

	table    *table    // nil: the format is another
	reversal *reversal // nil: the records are read in the file's order
}

// format splits a text into records.
type format struct {
	name  string
	split func(text io.Reader, do func(*record) error) error
}

// record is the part of a file that holds one event.
type record struct {
	number       int
	line, column int         // where it begins; column 0: it is a whole line
	text         []byte      // a JSON object, unless there is a row
	row          mapping.Row // without columns: there is none
	note         string      // a warning
	caution      string      // how it was read, which can be why it is wrong
	err          error
}

// Open opens a file and checks it as a whole.
func Open(ctx context.Context, o Options) (*File, error) {
	mapper, err := mapping.New(o.Mapping)
	if err != nil {
		return nil, err
	}
	in, err := openInput(ctx, &o)
	if err != nil {
		return nil, cmp.Or[error](ctx.Err(), firn.Errorf(firn.ErrInvalid, "import: %v", err))
	}
	f := &File{options: o, input: in, mapper: mapper, format: jsonLines}
	f.File = importer.File{Path: o.Path, SHA256: in.sha256, Unit: "line", Once: in.pipe != nil, Prepare: f.prepare, Events: f.events, Progress: in.progress}
	if !f.Once {
		if err := f.check(); err != nil {
			f.Close()
			return nil, cmp.Or(ctx.Err(), f.explain(err))
		}
	}
	return f, nil
}

// Close closes the file.
func (f *File) Close() { f.input.close() }

// Format says what the file is: "CSV (Marten)".
func (f *File) Format() string {
	if system := f.mapper.System(); system != "" {
		return f.format.name + " (" + system + ")"
	}
	return f.format.name
}

// errEnough ends the reading of a file early.
var errEnough = errors.New("enough was read")

// records calls do for each record, until it returns an error or errEnough.
func (f *File) records(do func(*record) error) error {
	f.mapper.Rewind()
	if f.reversal != nil {
		return f.reversal.records(do)
	}
	return f.input.readText(func(text io.Reader) error { return f.format.split(text, do) })
}

func (f *File) events(yield func(*importer.Event, error) bool) {
	err := f.records(func(r *record) error {
		if f.Once {
			f.input.position.Add(int64(len(r.text)))
		}
		e := f.event(r)
		if f.Once && e.Err == nil { // it cannot be read ahead, so its first event decides
			if err := f.mapper.CheckPaths(false); err != nil {
				return err
			}
		}
		if !yield(&e, nil) {
			return errEnough
		}
		return nil
	})
	if err != nil {
		yield(nil, err)
	}
}

func (f *File) event(r *record) (e importer.Event) {
	switch {
	case r.err != nil:
		e.Err = r.err
	case r.row.Columns != nil:
		e = f.mapper.Row(r.row)
	default:
		e = f.mapper.Object(r.text)
	}
	e.Number, e.Text, e.Place = r.number, r.text, f.place(r.line, r.column)
	e.Note = cmp.Or(r.note, e.Note)
	if r.caution != "" && e.Err != nil {
		e.Err = fmt.Errorf("%w; %s", e.Err, r.caution)
	} else if r.caution != "" {
		e.Warnings = append(e.Warnings, r.caution)
	}
	return e
}

func (f *File) place(line, column int) string {
	place := f.Path + ":" + strconv.Itoa(line)
	if column > 0 {
		place += ":" + strconv.Itoa(column)
	}
	return place
}
