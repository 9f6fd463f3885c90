package file

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/firndb/firn/internal/connect/importer/mapping"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/shell"
)

// sampleRecords is how many records must all need other flags for the whole file to be refused.
const sampleRecords = 20

// fault is what is wrong with a file as a whole. In its message, FILE stands for the path.
type fault struct {
	line, column int // 0: not known
	err          error
}

func (f *fault) Error() string { return f.err.Error() }
func (f *fault) Unwrap() error { return f.err }

func faultAt(line, column int, format string, args ...any) error {
	return &fault{line, column, fmt.Errorf(format, args...)}
}

// check finds the file's format, and faults in its encoding.
func (f *File) check() error {
	if err := f.input.readBytes(checkEncoding); f.isFatal(err) {
		return err
	}
	if err := f.recognise(); f.isFatal(err) {
		return err
	}
	return nil
}

// isFatal reports whether an error refuses the whole file. What a gzip file holds before it is
// cut off is intact: it is imported, and the error comes when it is reached.
func (f *File) isFatal(err error) bool {
	isCutOff := f.input.compression == "gzip" && errors.Is(err, io.ErrUnexpectedEOF)
	return err != nil && (!isCutOff || f.options.Reverse)
}

// prepare reads the file ahead, to find faults in its structure, columns and order.
func (f *File) prepare() (notes []string, _ error) {
	if f.Once {
		return nil, nil
	}
	var err error
	if f.table != nil {
		notes, err = f.surveyTable()
	}
	if !f.isFatal(err) && f.options.Reverse && f.reversal == nil {
		err = f.reverse()
	}
	if !f.isFatal(err) {
		err = f.checkRecords()
	}
	if f.isFatal(err) {
		return nil, cmp.Or(f.input.ctx.Err(), f.explain(err))
	}
	f.Versioned = f.mapper.HasVersions()
	return notes, nil
}

// surveyTable finds the types of the columns. Its notes name the lines that are no rows.
func (f *File) surveyTable() (notes []string, _ error) {
	if n := f.table.titleLines; n > 0 {
		notes = append(notes, fmt.Sprintf("%s: this is the header; lines with text above it are skipped: %d", f.place(f.table.headerLine, 0), n))
	}
	err := f.input.readText(func(text io.Reader) error {
		skipped, first, err := f.table.findTypes(text)
		if skipped > 0 {
			notes = append(notes, fmt.Sprintf("firn: repeated headers and footers are skipped: %d, the first at %s", skipped, f.place(first, 0)))
		}
		return err
	})
	return notes, err
}

// checkRecords converts as many records as it takes to see that the flags fit and that the
// oldest event comes first.
func (f *File) checkRecords() error {
	var unfit error // of the first record, as long as no record fits
	fits, tried := false, 0
	order := direction{lastOf: map[string]streamEnd{}}
	isSettled := false
	err := f.records(func(r *record) error {
		if isSettled {
			if f.format.name != jsonValues.name || f.reversal != nil { // no fault of its structure is left to find
				return errEnough
			}
			return nil
		}
		e := f.event(r)
		if e.Skip != "" {
			return nil
		}
		if errors.Is(e.Err, mapping.ErrDayAndMonth) || errors.Is(e.Err, mapping.ErrGuessedTags) {
			unfit = &fault{r.line, r.column, e.Err}
			return errEnough
		}
		order.add(r, &e)
		if _, isSetup := errors.AsType[*mapping.SetupError](e.Err); fits || !isSetup {
			fits, unfit = true, nil
		} else if tried++; tried == 1 {
			unfit = &fault{r.line, r.column, fmt.Errorf("this is %s, but %w", f.Format(), e.Err)}
		} else if tried == sampleRecords {
			return errEnough
		}
		flagsFit := fits && f.options.Mapping.TimeFormat == "" && !f.mapper.GuessesTags() && f.mapper.KnowsFirstVersion()
		isSettled = flagsFit && order.isSettled() && f.mapper.CheckPaths(true) == nil
		return nil
	})
	if unfit == nil && f.isFatal(err) {
		return err
	}
	if err := f.mapper.CheckPaths(unfit == nil); err != nil {
		return &fault{0, 0, fmt.Errorf("this is %s, but %w", f.Format(), err)}
	}
	if unfit != nil || f.options.AnyOrder {
		return unfit
	}
	return order.check(f.options.Reverse)
}

// explain returns the one message for a file that is refused as a whole.
func (f *File) explain(err error) error {
	place, message := textfile.ShownPath(f.Path), err.Error()
	if at, ok := errors.AsType[*fault](err); needsMoreMemory(err) {
		message = fmt.Sprintf("the file may be intact, but its compression window needs too much memory; try: %s FILE | firn import -", unpackers[f.input.compression])
	} else if !ok {
		message = strings.TrimSpace(f.input.compression+" data") + " cannot be read to its end: " + message
	} else if at.line > 0 {
		place = f.place(at.line, at.column)
	}
	if setup, ok := errors.AsType[*mapping.SetupError](err); ok && setup.Flags != "" {
		message = strings.TrimSuffix(message, "use "+setup.Flags) + "try: " + f.options.Command + " " + setup.Flags
	} else if f.Path != "-" {
		message = strings.ReplaceAll(message, " FILE ", " "+shell.Quote(f.Path)+" ")
	}
	return fmt.Errorf("%s: nothing was stored: %s", place, message)
}
