package importer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"path/filepath"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// File is a file of events.
type File struct {
	Path   string // "-": standard input
	SHA256 string // in hex; needed only for an import without a name
	Unit   string // what the events' numbers count: "line" or "record"
	Once   bool   // Events can be used only once

	Versioned bool // its events can have versions

	// Prepare is called before Events. It returns notes for the user, or why the file is refused
	// as a whole.
	Prepare func() (notes []string, _ error)
	// Events yields the records from the first on. An error ends it.
	Events iter.Seq2[*Event, error]
	// Progress returns how many bytes were read, and how many there are; -1: not known.
	Progress func() (done, total int64)
}

// readError is an error of the file, not of the store.
type readError struct{ error }

// FromFile imports what is not yet imported of a file. A dry run that finds invalid records
// returns a result together with an error.
func FromFile(ctx context.Context, db Store, f *File, o Options) (*Result, error) {
	im := newImporter(ctx, db, o, nameOf(f, &o), f.Path, f.Unit)
	defer im.queues.clear()
	var stored bitset
	err := im.begin(filepath.Base(f.Path), func(own *progress) (err error) {
		stored, err = im.prepare(f, own)
		return err
	})
	if err != nil {
		return nil, err
	}
	if !im.progress.Done || o.Name != "" { // a file with a name may have grown
		if err := im.readFile(f, stored); err != nil {
			return nil, im.explainFileError(err)
		}
	}
	if im.read.Line == 0 && im.progress.Line == 0 {
		im.notef("firn: %s has no events", textfile.ShownPath(f.Path))
	}
	if im.hasNothingNew() {
		im.notef("firn: %s is already imported: %s of %d %ss; use --again to reread it", f.Path, count(im.progress.Events, "event"), im.progress.Line, f.Unit)
	}
	return im.report()
}

// prepare reads a file ahead, and returns the numbers of its records that are stored. own is this
// import's earlier progress, if it starts again.
func (im *importer) prepare(f *File, own *progress) (stored bitset, _ error) {
	if im.progress.Cursor != "" {
		return nil, firn.Errorf(firn.ErrConflict, "the name %s belongs to the import from %s; use a different --name", im.Name, im.progress.File)
	}
	if im.progress.Done && im.Name == "" {
		return nil, nil
	}
	notes, err := f.Prepare()
	if err != nil {
		return nil, err
	}
	im.unit = f.Unit
	if !f.Once && !im.progress.Done { // what a named file has gained is new
		if stored, err = im.findStored(f, own); err != nil {
			return nil, err
		}
	}
	if f.Once {
		im.order, err = im.newOrder()
	} else {
		err = im.checkFileOrder(f, &stored)
	}
	if err != nil {
		return nil, err
	}
	for _, note := range notes {
		im.Note(note)
	}
	return stored, nil
}

// nameOf returns the name of a file's import. With other flags, a file is another import.
func nameOf(f *File, o *Options) string {
	switch {
	case o.Name != "":
		return o.Name
	case o.Mapping == "" && !o.AllowGaps && !o.IgnoreVersions:
		return f.SHA256
	}
	return fmt.Sprintf("%s-%.4x", f.SHA256, sha256.Sum256(fmt.Append(nil, o.Mapping, o.AllowGaps, o.IgnoreVersions)))
}

func (im *importer) hasNothingNew() bool { return im.first.Done && im.read.Line <= im.first.Line }

// readFile imports the records after the stored progress.
func (im *importer) readFile(f *File, stored bitset) error {
	if err := im.surveyFile(f); err != nil {
		return err
	}
	err := im.takeRecords(f, stored)
	switch err.(type) {
	case nil:
		if !im.hasNothingNew() {
			return im.flush(im.read, im.read.Held == 0)
		}
	case invalidRecord, readError:
		if err := im.flushPending(); err != nil {
			return err
		}
	}
	return err
}

func (im *importer) takeRecords(f *File, stored bitset) error {
	events, isChecked := f.Events, false
	if !f.Once {
		events = readAhead(events)
	}
	for e, err := range events {
		if im.ctx.Err() != nil {
			return im.ctx.Err()
		}
		if err != nil {
			return readError{err}
		}
		if !isChecked && e.Number > im.first.Line {
			if err := im.checkSameFile(); err != nil {
				return err
			}
			isChecked = true
		}
		im.Progress(f.Progress())
		e.Identity.Stored = stored.has(e.Number)
		im.read.Line = e.Number - 1
		if err := im.arrive(mark{Line: e.Number, Sum: sumWith(im.read.Sum, e.Text)}, e); err != nil {
			return err
		}
	}
	if isChecked {
		return nil
	}
	return im.checkSameFile()
}

func (im *importer) explainFileError(err error) error {
	name, at := im.result.Name, im.progress.Line
	if _, isUnreadable := err.(readError); isUnreadable {
		if !im.DryRun {
			err = fmt.Errorf("%w; the %ss up to %d are imported", err, im.unit, at)
		}
		return fmt.Errorf("%s cannot be read after %s %d: %w", im.input, im.unit, im.read.Line, err)
	}
	if errors.Is(err, errOtherFile) {
		differs := "begins differently"
		if im.read.Line < at {
			differs = fmt.Sprintf("has only %d", im.read.Line)
		}
		return firn.Errorf(firn.ErrConflict, "the name %s belongs to another file (%s), of which %d %ss were read; %s %s. Use a different --name or none, or use --again to import it from the beginning, skipping stored rows",
			name, textfile.ShownPath(im.progress.File), at, im.unit, textfile.ShownPath(im.input), differs)
	}
	return im.stopped(err)
}
