package importer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"path/filepath"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/textfile"
)

// File is a file of events.
type File struct {
	Path   string // "-": standard input
	SHA256 string // in hex; needed only for an import without a name
	Unit   string // what the events' numbers count: "line" or "record"
	Once   bool   // Events can be used only once

	Versioned bool // its events can have versions

	// Events yields the records from the first on. An error ends it.
	Events iter.Seq2[*Event, error]
	// Progress returns how many bytes were read, and how many there are; -1: not known.
	Progress func() (done, total int64)
}

// readError is an error of the file, not of the store.
type readError struct{ error }

// FromFile imports what is not yet imported of a file. If it gets to the end, there is a
// result, even together with an error about records that are missing.
func FromFile(ctx context.Context, db Store, f *File, o Options) (*Result, error) {
	im := newImporter(ctx, db, o, nameOf(f, &o), f.Path, f.Unit)
	defer im.queues.clear()
	if err := im.begin(filepath.Base(f.Path)); err != nil {
		return nil, err
	}
	if im.progress.Cursor != "" {
		return nil, firn.Errorf(firn.ErrConflict, "the name %s belongs to the import from %s; give another --name", o.Name, im.progress.File)
	}
	if !im.progress.Done || o.Name != "" { // a file with a name may have grown
		err := im.readFile(f)
		if corrected, ok := errors.AsType[*correctedFile](err); ok && !f.Once {
			sound := corrected.sound
			im.notef("firn: %s was corrected after %s %d; what follows is imported again, and nothing is stored twice", f.Path, f.Unit, sound.Line)
			im.restart(progress{File: filepath.Base(f.Path), Line: sound.Line, Events: sound.Events, Sum: sound.Sum, Anew: true})
			err = im.readFile(f)
		}
		if err != nil {
			return nil, im.explainFileError(err)
		}
	}
	if im.read.Line == 0 && im.progress.Line == 0 {
		im.notef("firn: %s has no events", textfile.ShownPath(f.Path))
	}
	if im.hasNothingNew() {
		im.notef("firn: %s is imported already: %s of %d %ss; --again imports it once more", f.Path, count(im.progress.Events, "event"), im.progress.Line, f.Unit)
	}
	if im.first.Refused > 0 && im.first.Sound == nil { // the first release did not store where
		return im.report("import the corrected file with --again")
	}
	return im.report("import the corrected file")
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
func (im *importer) readFile(f *File) error {
	if err := im.surveyFile(f); err != nil {
		return err
	}
	err := im.takeRecords(f)
	switch err.(type) {
	case nil:
		if im.unread == 0 && !im.hasNothingNew() {
			return im.flush(im.read, im.read.Held == 0)
		}
	case strictStop, readError:
		if err := im.flushPending(); err != nil {
			return err
		}
	}
	return err
}

func (im *importer) takeRecords(f *File) error {
	same := newRecogniser(&im.first)
	for e, err := range f.Events {
		if im.ctx.Err() != nil {
			return im.ctx.Err()
		}
		if err != nil {
			return readError{err}
		}
		if err := same.pass(e.Number, im.read.Sum); err != nil {
			return err
		}
		im.Progress(f.Progress())
		im.read.Line = e.Number - 1
		if err := im.arrive(mark{Line: e.Number, Sum: sumWith(im.read.Sum, e.Text)}, e); err != nil {
			return err
		}
	}
	return same.finish(im.read.Sum)
}

func (im *importer) explainFileError(err error) error {
	name, at := im.result.Name, im.progress.Line
	switch err.(type) {
	case readError:
		if !im.DryRun {
			err = fmt.Errorf("%w; the %ss up to %d are imported", err, im.unit, at)
		}
		return fmt.Errorf("%s cannot be read after %s %d: %w", im.input, im.unit, im.read.Line, err)
	case *correctedFile:
		return firn.Errorf(firn.ErrConflict, "the import %s is at %s %d, with %[2]ss missing, and this input differs before that; --again imports a corrected file from its beginning, and stores nothing twice", name, im.unit, at)
	}
	if errors.Is(err, errOtherFile) {
		differs := "begins otherwise"
		if im.read.Line < at {
			differs = fmt.Sprintf("has only %d", im.read.Line)
		}
		return firn.Errorf(firn.ErrConflict, "the name %s belongs to another file (%s), of which %d %ss were read; %s %s. Give it a name of its own, or none; or --again, which imports it from its beginning and stores nothing twice",
			name, textfile.ShownPath(im.progress.File), at, im.unit, textfile.ShownPath(im.input), differs)
	}
	return im.stopped(err)
}
