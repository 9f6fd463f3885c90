package importer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"path/filepath"
	"strings"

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

// FromFile imports what is not yet imported of a file. If it gets to the end, there is a
// result, even together with an error about records that are missing.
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
		err := im.readFile(f, stored)
		if corrected, ok := errors.AsType[*correctedFile](err); ok && !f.Once {
			sound, before := corrected.sound, im.progress
			im.restart(progress{File: filepath.Base(f.Path), Line: sound.Line, Events: sound.Events, Sum: sound.Sum, Anew: true})
			if stored, err = im.prepare(f, &before); err != nil {
				return nil, err
			}
			im.notef("firn: %s was corrected after %s %d; importing the rest again, and skipping stored events", f.Path, f.Unit, sound.Line)
			err = im.readFile(f, stored)
		}
		if err != nil {
			return nil, im.explainFileError(err)
		}
	}
	if im.read.Line == 0 && im.progress.Line == 0 {
		im.notef("firn: %s has no events", textfile.ShownPath(f.Path))
	}
	if im.hasNothingNew() {
		im.notef("firn: %s is already imported: %s of %d %ss; use --again to reread it", f.Path, count(im.progress.Events, "event"), im.progress.Line, f.Unit)
	}
	return im.report("import the corrected file with the same flags; rows that are stored and unchanged are not stored again")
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
		stored, err = im.findStored(f, own)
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

func (im *importer) takeRecords(f *File, stored bitset) error {
	times := streamTimes{}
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
		e.Identity.Stored = stored.has(e.Number)
		times.check(e)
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
		return firn.Errorf(firn.ErrConflict, "the import %s is at %s %d, with %[2]ss missing, but this input differs before that point; use --again to import a corrected file from the beginning, skipping stored events", name, im.unit, at)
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

// streamTimes has the time of the last event that was read of each stream, in microseconds.
type streamTimes map[string]int64

// check warns if only the file's order says where an event belongs, and its time says otherwise.
func (last streamTimes) check(e *Event) {
	if e.Err != nil || e.Time.IsZero() || e.Version.Column != "" {
		return
	}
	micros := e.Time.UnixMicro()
	if before, ok := last[e.Stream]; ok && micros < before {
		e.Warnings = append(e.Warnings, "the event is older than the one before it in its stream, and is stored after it, in the file's order")
	}
	last[strings.Clone(e.Stream)] = micros
}
